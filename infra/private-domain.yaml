AWSTemplateFormatVersion: "2010-09-09"
Description: A custom domain for the private REST API of registrar, so that clients keep their URL. See docs/operate/aws-stack.md.

Parameters:
  ApiId: { Type: String, AllowedPattern: "[a-z0-9]+",
    Description: "The output ApiId of template.yaml." }
  StageName: { Type: String, Default: prod, AllowedPattern: "[A-Za-z0-9_]+",
    Description: "The parameter StageName of template.yaml." }
  VpcEndpointId: { Type: String, AllowedPattern: "vpce-[0-9a-f]+",
    Description: "The one endpoint that may call the domain. VpcEndpointIds of template.yaml must list it." }
  DomainName: { Type: String, AllowedPattern: "[a-z0-9.-]+",
    Description: "The name that clients call, such as registry.example.com." }
  CertificateArn: { Type: String, AllowedPattern: "arn:[a-z0-9-]+:acm:.+",
    Description: "A certificate for that name, in ACM in this region." }

Resources:
  Domain:
    Type: AWS::ApiGateway::DomainNameV2
    Properties:
      DomainName: !Ref DomainName
      EndpointConfiguration: { Types: [PRIVATE] }
      CertificateArn: !Ref CertificateArn
      SecurityPolicy: TLS_1_2
      # A request must pass both this policy and the API's.
      Policy:
        Version: "2012-10-17"
        Statement:
          - { Effect: Deny, Principal: "*", Action: "execute-api:Invoke", Resource: "execute-api:/*",
              Condition: { StringNotEquals: { "aws:SourceVpce": !Ref VpcEndpointId } } }
          - { Effect: Allow, Principal: "*", Action: "execute-api:Invoke", Resource: "execute-api:/*" }

  Mapping:
    Type: AWS::ApiGateway::BasePathMappingV2
    Properties: { DomainNameArn: !GetAtt Domain.DomainNameArn, RestApiId: !Ref ApiId, Stage: !Ref StageName }

  Association:
    Type: AWS::ApiGateway::DomainNameAccessAssociation
    Properties: { DomainNameArn: !GetAtt Domain.DomainNameArn, AccessAssociationSourceType: VPCE, AccessAssociationSource: !Ref VpcEndpointId }

Outputs:
  Url:
    Description: The value of schema.registry.url, once the name leads to the endpoint in DNS
    Value: !Sub https://${DomainName}
