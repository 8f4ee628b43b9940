AWSTemplateFormatVersion: "2010-09-09"
Description: A custom domain for the regional REST API of registrar, with or without mutual TLS. See docs/operate/aws-access.md.

Parameters:
  ApiId: { Type: String, AllowedPattern: "[a-z0-9]+",
    Description: "The output ApiId of template.yaml." }
  StageName: { Type: String, Default: prod, AllowedPattern: "[A-Za-z0-9_]+",
    Description: "The parameter StageName of template.yaml." }
  DomainName: { Type: String, AllowedPattern: "[a-z0-9.-]+",
    Description: "The name that clients call, such as registry.example.com." }
  CertificateArn: { Type: String, AllowedPattern: "arn:[a-z0-9-]+:acm:.+",
    Description: "A public certificate for that name, which ACM has issued in this region." }
  TrustStoreUri: { Type: String, Default: "", AllowedPattern: "(s3://.+)?",
    Description: "A PEM file in S3. If set, every client needs a certificate from one of its CAs." }
  TrustStoreVersion: { Type: String, Default: "",
    Description: "The version of that file. The gateway reads the file again only if a parameter changes." }

Conditions:
  HasTrustStore: !Not [!Equals [!Ref TrustStoreUri, ""]]
  HasVersion: !Not [!Equals [!Ref TrustStoreVersion, ""]]

Resources:
  Domain:
    Type: AWS::ApiGateway::DomainName
    Properties:
      DomainName: !Ref DomainName
      EndpointConfiguration: { Types: [REGIONAL] }
      RegionalCertificateArn: !Ref CertificateArn
      SecurityPolicy: TLS_1_2
      MutualTlsAuthentication: !If
        - HasTrustStore
        - TruststoreUri: !Ref TrustStoreUri
          TruststoreVersion: !If [HasVersion, !Ref TrustStoreVersion, !Ref AWS::NoValue]
        - !Ref AWS::NoValue

  Mapping:
    Type: AWS::ApiGateway::BasePathMapping
    Properties: { DomainName: !Ref Domain, RestApiId: !Ref ApiId, Stage: !Ref StageName }

Outputs:
  Target:
    Description: The host to which DomainName must lead in DNS
    Value: !GetAtt Domain.RegionalDomainName
