AWSTemplateFormatVersion: "2010-09-09"
Transform: AWS::Serverless-2016-10-31
Description: >-
  The functions for `sam local`, which infra/local/start.py runs. It is not for a deployment. In the API of ../../template.yaml,
  `sam local` would give every request to the write function, and find no route of the web UI.

Parameters:
  Architecture: { Type: String, Default: x86_64, AllowedValues: [arm64, x86_64] }
  Endpoint: { Type: String, Default: "http://host.docker.internal:5000", Description: "DynamoDB and Secrets Manager, as a container reaches them." }
  UiKeyArn: { Type: String, Default: "" }

Globals:
  Api:
    BinaryMediaTypes: ["*~1*"]
  Function:
    Runtime: provided.al2023
    Architectures: [!Ref Architecture]
    Handler: bootstrap
    MemorySize: 512
    Timeout: 25
    Environment:
      Variables:
        REGISTRAR_TABLE: local
        REGISTRAR_STORE_REFUSALS: "true"
        REGISTRAR_ENDPOINT: !Ref Endpoint
        REGISTRAR_SECRETS_ENDPOINT: !Ref Endpoint

Resources:
  WriteFunction:
    Type: AWS::Serverless::Function
    Metadata: { BuildMethod: rust-cargolambda, BuildProperties: { Binary: registrar-write } }
    Properties:
      CodeUri: ../../functions/write
      Events:
        Root: { Type: Api, Properties: { Method: any, Path: / } }
        Others: { Type: Api, Properties: { Method: any, Path: "/{proxy+}" } }

  CodecFunction:
    Type: AWS::Serverless::Function
    Metadata: { BuildMethod: rust-cargolambda, BuildProperties: { Binary: registrar-codec } }
    Properties:
      CodeUri: ../../functions/codec
      Events:
        Encode: { Type: Api, Properties: { Method: any, Path: /x/encode } }
        Decode: { Type: Api, Properties: { Method: any, Path: /x/decode } }
        Infer: { Type: Api, Properties: { Method: any, Path: /x/infer } }
        EncodeInContext: { Type: Api, Properties: { Method: any, Path: "/contexts/{context}/x/encode" } }
        DecodeInContext: { Type: Api, Properties: { Method: any, Path: "/contexts/{context}/x/decode" } }
        InferInContext: { Type: Api, Properties: { Method: any, Path: "/contexts/{context}/x/infer" } }

  UiFunction:
    Type: AWS::Serverless::Function
    Metadata: { BuildMethod: rust-cargolambda, BuildProperties: { Binary: registrar-ui } }
    Properties:
      CodeUri: ../../functions/ui
      Environment:
        Variables:
          REGISTRAR_UI_KEY_ARN: !Ref UiKeyArn
      Events:
        Root: { Type: Api, Properties: { Method: any, Path: /ui } }
        Others: { Type: Api, Properties: { Method: any, Path: "/ui/{proxy+}" } }
