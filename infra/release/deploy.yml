# An example for .github/workflows/ of your own repository. It deploys a release without stored AWS keys.
# docs/operate/aws-variants.md has the role and the variables.
name: deploy registrar

on:
  workflow_dispatch:
    inputs:
      tag: { description: Tag of the release, required: true, type: string }

permissions: { contents: read, attestations: read, id-token: write }

concurrency: deploy-registrar

jobs:
  deploy:
    runs-on: ubuntu-24.04
    # The role trusts only jobs of this environment.
    environment: production
    env:
      TAG: ${{ inputs.tag }}
      SOURCE: ${{ vars.REGISTRAR_REPOSITORY }}
      BUCKET: ${{ vars.CODE_BUCKET }}
      ALLOWED_CIDRS: ${{ vars.ALLOWED_CIDRS }}
      STACK_ROLE: ${{ vars.STACK_ROLE_ARN }}
    steps:
      - name: Fetch and verify the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release download "$TAG" --repo "$SOURCE" --pattern '*.zip' --pattern template.yaml
          # The releases of a private repository have no attestations. For those, delete this loop, and set GH_TOKEN to a
          # token that can read that repository, which github.token cannot.
          for file in *.zip template.yaml; do
            gh attestation verify "$file" --repo "$SOURCE" --source-ref "refs/tags/$TAG"
          done
      - uses: aws-actions/configure-aws-credentials@v6
        with:
          role-to-assume: ${{ vars.DEPLOY_ROLE_ARN }}
          aws-region: ${{ vars.AWS_REGION }}
      - run: |
          aws s3 cp . "s3://$BUCKET/$TAG/" --recursive --exclude '*' --include '*.zip'
          aws cloudformation deploy --stack-name registrar --template-file template.yaml --s3-bucket "$BUCKET" \
            --role-arn "$STACK_ROLE" --capabilities CAPABILITY_IAM --no-fail-on-empty-changeset \
            --parameter-overrides "CodeBucket=$BUCKET" "CodeKeyPrefix=$TAG/" "AllowedCidrs=$ALLOWED_CIDRS"
