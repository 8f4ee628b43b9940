AWSTemplateFormatVersion: "2010-09-09"
Transform: AWS::Serverless-2016-10-31
Description: >-
  Variant without API Gateway: the two functions behind an internal Application Load Balancer, over a table that exists.
  See docs/operate/aws-variants.md.

Metadata:
  # W1100 says that CloudFormation reads no YAML merges. `sam build` writes them out.
  # W1030 says that AlarmTopicArn is no boolean where it enables the rollout.
  cfn-lint: { config: { ignore_checks: [W1030, W1100] } }

Parameters:
  ExistingTable: { Type: String, AllowedPattern: "[A-Za-z0-9_.-]{3,255}",
    Description: "Name of the table, such as the output TableName of template.yaml." }
  VpcId:
    Type: AWS::EC2::VPC::Id
    Description: The VPC of the load balancer.
  SubnetIds:
    Type: List<AWS::EC2::Subnet::Id>
    Description: Subnets of the VPC in at least two availability zones.
  AllowedCidr: { Type: String, Default: 127.0.0.1/32, AllowedPattern: "[0-9.]+/[0-9]{1,2}",
    Description: "The IPv4 range that may call, such as 10.0.0.0/16. The default lets no client in." }
  CertificateArn: { Type: String, Default: "", AllowedPattern: "(arn:[a-z0-9-]+:acm:.+)?",
    Description: "Certificate for HTTPS on port 443. Only with Access=anonymous it may be empty, for plain HTTP on port 80." }
  TrustStoreArn: { Type: String, Default: "", AllowedPattern: "(arn:[a-z0-9-]+:elasticloadbalancing:.+:truststore/.+)?",
    Description: "Trust store of Elastic Load Balancing. If set, every client needs a certificate from one of its CAs." }
  AccessLogBucket: { Type: String, Default: "", AllowedPattern: "([a-z0-9.-]{3,63})?",
    Description: "S3 bucket for the access log. Empty for none." }
  # template.yaml describes the parameters from here on.
  Access: { Type: String, Default: keys, AllowedValues: [keys, report-only, anonymous] }
  CertificateRules: { Type: String, Default: "" }
  AnonymousRead: { Type: String, Default: "false", AllowedValues: ["false", "true"] }
  Grants: { Type: String, Default: "", AllowedPattern: '(\{.*\})?' }
  Issuers: { Type: String, Default: "", AllowedPattern: '(\[.*\])?' }
  SecretArns: { Type: String, Default: "", AllowedPattern: '(arn:[a-z0-9-]+:secretsmanager:[a-z0-9-]+:[0-9]{12}:secret:[\w/+=.@-]+(,(?!$)|$))*' }
  RequireApproval: { Type: String, Default: "false", AllowedValues: ["false", "true"] }
  SelfApproval: { Type: String, Default: "false", AllowedValues: ["false", "true"] }
  OldClients: { Type: String, Default: "false", AllowedValues: ["false", "true"] }
  StrictSubjectNames: { Type: String, Default: "false", AllowedValues: ["false", "true"] }
  IdsBy: { Type: String, Default: subject, AllowedValues: [context, subject] }
  AccessCacheSeconds: { Type: Number, Default: "0", MinValue: 0, MaxValue: 3600 }
  MaxStalenessSeconds: { Type: Number, Default: "0", MinValue: 0, MaxValue: 300 }
  AuditDays: { Type: Number, Default: "400", MinValue: 0, MaxValue: 36500 }
  Replica: { Type: String, Default: "false", AllowedValues: ["false", "true"] }
  Architecture: { Type: String, Default: arm64, AllowedValues: [arm64, x86_64] }
  MemorySize: { Type: Number, Default: "512", MinValue: 128, MaxValue: 10240 }
  ReaderConcurrency: { Type: String, Default: "none", AllowedPattern: "none|0|[1-9][0-9]*" }
  WriterConcurrency: { Type: String, Default: "none", AllowedPattern: "none|0|[1-9][0-9]*" }
  AlarmTopicArn: { Type: String, Default: "", AllowedPattern: "(arn:[a-z0-9-]+:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]+)?" }
  Rollout:
    Type: String
    Default: Canary10Percent5Minutes
    AllowedValues: [Canary10Percent5Minutes, Canary10Percent15Minutes, Linear10PercentEvery1Minute, AllAtOnce]
  Metrics: { Type: String, Default: "off", AllowedValues: ["off", basic, detailed] }
  RequestLog: { Type: String, Default: "false", AllowedValues: ["false", "true"] }
  PlatformLog: { Type: String, Default: "true", AllowedValues: ["false", "true"] }
  LogLevel: { Type: String, Default: info, AllowedValues: [error, warn, info, debug, trace] }
  LogRetentionDays:
    Type: Number
    Default: 30
    AllowedValues: [1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653]
  Tracing: { Type: String, Default: PassThrough, AllowedValues: [Active, PassThrough] }
  Search: { Type: String, Default: "true", AllowedValues: ["true", "false"] }
  Ui: { Type: String, Default: "false", AllowedValues: ["false", "true"] }
  UiUrl: { Type: String, Default: "", AllowedPattern: '(https://[^\s?#@]+/ui)?' }
  UiDashboardUrl: { Type: String, Default: "", AllowedPattern: '(https://\S+)?' }
  IdRange: { Type: String, Default: "", AllowedPattern: "([1-9][0-9]{0,9}-[1-9][0-9]{0,9})?" }
  KmsDataKeys:
    Type: String
    Default: ""
    AllowedPattern: "([A-Za-z0-9._-]{1,64}:[A-Za-z0-9+/]+=*(,[A-Za-z0-9._-]{1,64}:[A-Za-z0-9+/]+=*)*)?"
  KmsKeyArn: { Type: String, Default: "", AllowedPattern: "(arn:[a-z0-9-]+:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+)?" }
  KekKmsKeyArns: { Type: String, Default: "", AllowedPattern: '(arn:[a-z0-9-]+:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+(,(?!$)|$))*' }
  Settings: { Type: String, Default: "", AllowedPattern: '([A-Z][A-Z0-9_]*=[^;]*(;|$))*' }

Rules:
  CredentialsNeedTls:
    RuleCondition: !Equals [!Ref CertificateArn, ""]
    Assertions:
      - Assert: !And [!Equals [!Ref Access, anonymous], !Equals [!Ref TrustStoreArn, ""]]
        AssertDescription: Keys, tokens and client certificates need HTTPS. Set CertificateArn.
  PagesNeedTls:
    RuleCondition: !Equals [!Ref Ui, "true"]
    Assertions:
      - Assert: !Not [!Equals [!Ref CertificateArn, ""]]
        AssertDescription: A browser keeps the cookies of the web UI only over HTTPS. Set CertificateArn.
  CertificatesAreVerified:
    RuleCondition: !Not [!Equals [!Ref CertificateRules, ""]]
    Assertions:
      - Assert: !Not [!Equals [!Ref TrustStoreArn, ""]]
        AssertDescription: CertificateRules need TrustStoreArn, by which the listener verifies certificates.
  DataKeysHaveAKey:
    RuleCondition: !Not [!Equals [!Ref KmsDataKeys, ""]]
    Assertions:
      - Assert: !Not [!Equals [!Ref KmsKeyArn, ""]]
        AssertDescription: KmsDataKeys need KmsKeyArn, the key that the functions may decrypt them with.
  # A rule cannot split a text. A function that finds its metadata's key in a longer list does not start.
  KeksHaveKeysOfTheirOwn:
    RuleCondition: !Not [!Equals [!Ref KekKmsKeyArns, ""]]
    Assertions:
      - Assert: !Not [!Equals [!Ref KekKmsKeyArns, !Ref KmsKeyArn]]
        AssertDescription: KmsKeyArn encrypts the registry's own metadata. Take another key for KekKmsKeyArns.

Conditions:
  HasCertificate: !Not [!Equals [!Ref CertificateArn, ""]]
  HasTrustStore: !Not [!Equals [!Ref TrustStoreArn, ""]]
  NamesCertificates: !Not [!Equals [!Ref CertificateRules, ""]]
  LogsAccess: !Not [!Equals [!Ref AccessLogBucket, ""]]
  LogsInvocations: !Equals [!Ref PlatformLog, "true"]
  ReadsSecrets: !Not [!Equals [!Ref SecretArns, ""]]
  Encrypts: !Not [!Equals [!Ref KmsDataKeys, ""]]
  IsReplica: !Equals [!Ref Replica, "true"]
  UnwrapsDeks: !Not [!Equals [!Ref KekKmsKeyArns, ""]]
  WrapsDeks: !And [!Condition UnwrapsDeks, !Not [!Condition IsReplica]]
  NotesKeyUse: !And [!Not [!Condition IsReplica], !Or [!Equals [!Ref Access, keys], !Equals [!Ref Access, report-only]]]
  LimitsReaders: !Not [!Equals [!Ref ReaderConcurrency, "none"]]
  HasUi: !Equals [!Ref Ui, "true"]
  HasUiUrl: !Not [!Equals [!Ref UiUrl, ""]]
  LimitsWriters: !Not [!Equals [!Ref WriterConcurrency, "none"]]
  HasAlarms: !Not [!Equals [!Ref AlarmTopicArn, ""]]
  Gradual: !And [!Condition HasAlarms, !Not [!Equals [!Ref Rollout, AllAtOnce]]]

Globals:
  Function:
    Runtime: provided.al2023
    Architectures: [!Ref Architecture]
    Handler: bootstrap
    MemorySize: !Ref MemorySize
    Timeout: 25
    AutoPublishAlias: live
    VersionDeletionPolicy: Delete
    DeploymentPreference:
      # No CodeDeploy without alarms; template.yaml says why this is no condition.
      Enabled: !Ref AlarmTopicArn
      Type: !If [Gradual, !Ref Rollout, AllAtOnce]
      Alarms: !If
        - Gradual
        - [!Ref ServerErrorAlarm, !Ref LatencyAlarm, !Ref TableThrottleAlarm]
        - []
    # The list names every parameter that is part of a version; template.yaml says why.
    Tracing: &tracing !Select
      - 0
      - [!Ref Tracing, !Ref Architecture, !Ref MemorySize, !Ref ExistingTable, !Ref Replica, !Ref IdRange,
         !Ref RequireApproval, !Ref SelfApproval, !Ref StrictSubjectNames, !Ref Search,
         !Ref OldClients, !Ref KekKmsKeyArns, !Ref ReaderConcurrency, !Ref WriterConcurrency,
         !Ref KmsDataKeys, !Ref LogLevel, !Ref AnonymousRead, !Ref Grants, !Ref Issuers, !Ref IdsBy, !Ref AccessCacheSeconds,
         !Ref MaxStalenessSeconds, !Ref PlatformLog, !Ref Settings,
         !Ref AuditDays, !Ref Metrics, !Ref RequestLog, !Ref Access, !Ref CertificateRules]
    # Lambda filters its own lines only in the JSON format. `LogLevel` has filtered those of the function already.
    LoggingConfig:
      LogFormat: !If [LogsInvocations, Text, JSON]
      SystemLogLevel: !If [LogsInvocations, !Ref AWS::NoValue, WARN]
      ApplicationLogLevel: !If [LogsInvocations, !Ref AWS::NoValue, TRACE]
    Environment:
      Variables:
        REGISTRAR_TABLE: !Ref ExistingTable
        REGISTRAR_REPLICA: !If [IsReplica, "true", !Ref AWS::NoValue]
        REGISTRAR_ID_RANGE: !Ref IdRange
        REGISTRAR_SEARCH: !Ref Search
        REGISTRAR_KMS_DATA_KEYS: !Ref KmsDataKeys
        REGISTRAR_KEK_KMS_KEY_ARNS: !Ref KekKmsKeyArns
        REGISTRAR_FRONTS: load-balancer
        REGISTRAR_ACCESS: !Ref Access
        REGISTRAR_ANONYMOUS_READ: !Ref AnonymousRead
        REGISTRAR_GRANTS: !Ref Grants
        REGISTRAR_ISSUERS: !Ref Issuers
        REGISTRAR_IDS_BY: !Ref IdsBy
        REGISTRAR_REQUIRE_APPROVAL: !Ref RequireApproval
        REGISTRAR_SELF_APPROVAL: !Ref SelfApproval
        REGISTRAR_OLD_CLIENTS: !Ref OldClients
        REGISTRAR_STRICT_SUBJECT_NAMES: !Ref StrictSubjectNames
        REGISTRAR_ACCESS_CACHE_SECONDS: !Ref AccessCacheSeconds
        REGISTRAR_MAX_STALENESS_SECONDS: !Ref MaxStalenessSeconds
        REGISTRAR_AUDIT_DAYS: !Ref AuditDays
        REGISTRAR_CERTIFICATE_RULES: !Ref CertificateRules
        # A client can send the header of a certificate itself. CertificatesAreVerified makes the listener replace it.
        REGISTRAR_LOAD_BALANCER_MTLS: !If [NamesCertificates, "true", !Ref AWS::NoValue]
        REGISTRAR_METRICS: !Ref Metrics
        REGISTRAR_REQUEST_LOG: !Ref RequestLog
        REGISTRAR_SETTINGS: !Ref Settings
        RUST_LOG: !Ref LogLevel
        STACK_PARAMETERS: !Sub "${MemorySize},${ReaderConcurrency},${WriterConcurrency}"

Resources:
  SecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: Clients of the schema registry
      VpcId: !Ref VpcId
      SecurityGroupIngress:
        - Description: Clients
          CidrIp: !Ref AllowedCidr
          IpProtocol: tcp
          FromPort: !If [HasCertificate, 443, 80]
          ToPort: !If [HasCertificate, 443, 80]

  LoadBalancer:
    # checkov:skip=CKV_AWS_91:The parameter AccessLogBucket switches the log on.
    Type: AWS::ElasticLoadBalancingV2::LoadBalancer
    Properties:
      Type: application
      Scheme: internal
      Subnets: !Ref SubnetIds
      SecurityGroups: [!Ref SecurityGroup]
      LoadBalancerAttributes:
        - { Key: routing.http.drop_invalid_header_fields.enabled, Value: "true" }
        - { Key: access_logs.s3.enabled, Value: !If [LogsAccess, "true", "false"] }
        - !If [LogsAccess, { Key: access_logs.s3.bucket, Value: !Ref AccessLogBucket }, !Ref AWS::NoValue]

  Listener:
    # checkov:skip=CKV_AWS_2:The rule CredentialsNeedTls allows plain HTTP only with Access=anonymous.
    # checkov:skip=CKV_AWS_103:With a certificate the policy below allows only TLS 1.2 and 1.3.
    Type: AWS::ElasticLoadBalancingV2::Listener
    Properties:
      LoadBalancerArn: !Ref LoadBalancer
      Protocol: !If [HasCertificate, HTTPS, HTTP]
      Port: !If [HasCertificate, 443, 80]
      Certificates: !If [HasCertificate, [{ CertificateArn: !Ref CertificateArn }], !Ref AWS::NoValue]
      SslPolicy: !If [HasCertificate, ELBSecurityPolicy-TLS13-1-2-2021-06, !Ref AWS::NoValue]
      MutualAuthentication: !If
        - HasTrustStore
        - { Mode: verify, TrustStoreArn: !Ref TrustStoreArn }
        - !If [HasCertificate, { Mode: "off" }, !Ref AWS::NoValue]
      DefaultActions: [{ Type: forward, TargetGroupArn: !Ref WriteTargets }]

  UiRule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Condition: HasUi
    Properties:
      ListenerArn: !Ref Listener
      Priority: 5
      Actions: [{ Type: forward, TargetGroupArn: !Ref UiTargets }]
      Conditions:
        - { Field: http-request-method, HttpRequestMethodConfig: { Values: [GET, HEAD, POST] } }
        - { Field: path-pattern, PathPatternConfig: { Values: ["/ui", "/ui/*"] } }

  GetRule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Properties:
      ListenerArn: !Ref Listener
      Priority: 10
      Actions: [{ Type: forward, TargetGroupArn: !Ref ReadTargets }]
      Conditions:
        - { Field: http-request-method, HttpRequestMethodConfig: { Values: [GET, HEAD] } }

  # A key may have a name such as `subjects`, which the next rules would take for a part of their paths.
  KeysRule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Properties:
      ListenerArn: !Ref Listener
      Priority: 13
      Actions: [{ Type: forward, TargetGroupArn: !Ref WriteTargets }]
      Conditions:
        - { Field: http-request-method, HttpRequestMethodConfig: { Values: [POST] } }
        - { Field: path-pattern, PathPatternConfig: { Values: ["*/x/keys/*", "*/dek-registry/*"] } }

  # So may a webhook. The previous rule has no room for more wildcards.
  WebhooksRule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Properties:
      ListenerArn: !Ref Listener
      Priority: 14
      Actions: [{ Type: forward, TargetGroupArn: !Ref WriteTargets }]
      Conditions:
        - { Field: http-request-method, HttpRequestMethodConfig: { Values: [POST] } }
        - { Field: path-pattern, PathPatternConfig: { Values: ["*/x/webhooks/*"] } }

  CheckRule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Properties:
      ListenerArn: !Ref Listener
      Priority: 20
      Actions: [{ Type: forward, TargetGroupArn: !Ref ReadTargets }]
      Conditions:
        - { Field: http-request-method, HttpRequestMethodConfig: { Values: [POST] } }
        - Field: path-pattern
          PathPatternConfig: { Values: ["/compatibility/*", "/contexts/*/compatibility/subjects/*", "*/associations:batchGet"] }

  ValidateRule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Properties:
      ListenerArn: !Ref Listener
      Priority: 25
      Actions: [{ Type: forward, TargetGroupArn: !Ref ReadTargets }]
      Conditions:
        - { Field: http-request-method, HttpRequestMethodConfig: { Values: [POST] } }
        - Field: path-pattern
          PathPatternConfig: { Values: ["/subjects/*/validate", "/contexts/*/subjects/*/validate"] }

  # `*` also matches slashes, so the next rule would take these writes for lookups.
  RegisterRule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Properties:
      ListenerArn: !Ref Listener
      Priority: 30
      Actions: [{ Type: forward, TargetGroupArn: !Ref WriteTargets }]
      Conditions:
        - { Field: http-request-method, HttpRequestMethodConfig: { Values: [POST] } }
        - Field: path-pattern
          PathPatternConfig: { Values: ["/subjects/*/*", "/contexts/*/subjects/*/*"] }

  LookupRule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Properties:
      ListenerArn: !Ref Listener
      Priority: 40
      Actions: [{ Type: forward, TargetGroupArn: !Ref ReadTargets }]
      Conditions:
        - { Field: http-request-method, HttpRequestMethodConfig: { Values: [POST] } }
        - Field: path-pattern
          PathPatternConfig: { Values: ["/subjects/*", "/contexts/*/subjects/*"] }

  # The codecs are off here, and the read function says so.
  OtherReadsRule:
    Type: AWS::ElasticLoadBalancingV2::ListenerRule
    Properties:
      ListenerArn: !Ref Listener
      Priority: 50
      Actions: [{ Type: forward, TargetGroupArn: !Ref ReadTargets }]
      Conditions:
        - { Field: http-request-method, HttpRequestMethodConfig: { Values: [POST] } }
        - { Field: path-pattern, PathPatternConfig: { Values: ["/", "*/x/??code", "*/x/infer"] } }

  ReadFunction:
    # checkov:skip=CKV_AWS_116:Calls are synchronous, so a dead-letter queue would get nothing.
    # checkov:skip=CKV_AWS_117:The function calls nothing inside a VPC.
    # checkov:skip=CKV_AWS_173:The environment has no secret in clear.
    Type: AWS::Serverless::Function
    Metadata:
      BuildMethod: rust-cargolambda
      BuildProperties:
        Binary: registrar-read
    Properties:
      Description: Schemas by id, subject and version, lookup, compatibility; changes nothing
      CodeUri: ../functions/read
      AutoPublishAliasAllProperties: true
      ReservedConcurrentExecutions: !If [LimitsReaders, !Ref ReaderConcurrency, !Ref AWS::NoValue]
      LoggingConfig:
        LogGroup: !Ref ReadLogs
      Policies:
        - Version: "2012-10-17"
          Statement:
            - &readTable
              Sid: ReadTable
              Effect: Allow
              Action: [dynamodb:GetItem, dynamodb:BatchGetItem, dynamodb:Query, dynamodb:Scan]
              Resource: &tableArn !Sub arn:${AWS::Partition}:dynamodb:${AWS::Region}:${AWS::AccountId}:table/${ExistingTable}
            - &decrypt !If
              - Encrypts
              - Sid: DecryptDataKeys
                Effect: Allow
                Action: kms:Decrypt
                Resource: !Ref KmsKeyArn
                Condition:
                  StringEquals:
                    kms:EncryptionContext:registrar: metadata
              - !Ref AWS::NoValue
            - &unwrap !If
              - UnwrapsDeks
              - Sid: UnwrapDeks
                Effect: Allow
                Action: kms:Decrypt
                Resource: &kekKeys !Split [",", !Ref KekKmsKeyArns]
                # DEKs have no encryption context, and data keys of the metadata have one.
                Condition: &noContext { "Null": { "kms:EncryptionContextKeys": "true" } }
              - !Ref AWS::NoValue
            - &secrets !If
              - ReadsSecrets
              - { Sid: ReadSecrets, Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: !Split [",", !Ref SecretArns] }
              - !Ref AWS::NoValue

  WriteFunction:
    # checkov:skip=CKV_AWS_116:Requests are synchronous. If another event is lost, the next one of its kind does its work.
    # checkov:skip=CKV_AWS_117:The function calls nothing inside a VPC.
    # checkov:skip=CKV_AWS_173:The environment has no secret in clear.
    Type: AWS::Serverless::Function
    Metadata:
      BuildMethod: rust-cargolambda
      BuildProperties:
        Binary: registrar-write
    Properties:
      Description: Registration, deletion, config and mode; serves every route
      CodeUri: ../functions/write
      AutoPublishAliasAllProperties: true
      ReservedConcurrentExecutions: !If [LimitsWriters, !Ref WriterConcurrency, !Ref AWS::NoValue]
      LoggingConfig:
        LogGroup: !Ref WriteLogs
      Environment:
        Variables:
          REGISTRAR_FRONTS: !If [NotesKeyUse, "load-balancer,key-use-log", load-balancer]
      Policies:
        - Version: "2012-10-17"
          Statement:
            - *readTable
            - *decrypt
            - *unwrap
            - !If
              - WrapsDeks
              - { Sid: WrapDeks, Effect: Allow, Action: "kms:Encrypt", Resource: *kekKeys, Condition: *noContext }
              - !Ref AWS::NoValue
            - *secrets
            - &writeTable !If
              - IsReplica
              - !Ref AWS::NoValue
              - Sid: WriteTable
                Effect: Allow
                # TransactWriteItems has no action of its own: it needs those of its parts.
                Action: [dynamodb:PutItem, dynamodb:UpdateItem, dynamodb:DeleteItem, dynamodb:ConditionCheckItem]
                Resource: *tableArn

  ReadPermission:
    Type: AWS::Lambda::Permission
    Properties:
      Action: lambda:InvokeFunction
      FunctionName: !Ref ReadFunction.Alias
      Principal: elasticloadbalancing.amazonaws.com
      # The permission must exist before the target group, so it has the group's name: that ends like the id of the stack.
      SourceArn: !Sub
        - arn:${AWS::Partition}:elasticloadbalancing:${AWS::Region}:${AWS::AccountId}:targetgroup/registrar-read-${Id}/*
        - &stack { Id: !Select [4, !Split ["-", !Select [2, !Split ["/", !Ref AWS::StackId]]]] }

  ReadTargets:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    DependsOn: ReadPermission
    Properties:
      Name: !Sub ["registrar-read-${Id}", *stack]
      TargetType: lambda
      Targets: [{ Id: !Ref ReadFunction.Alias }]
      # Otherwise only the last value of a repeated query parameter arrives.
      TargetGroupAttributes: [{ Key: lambda.multi_value_headers.enabled, Value: "true" }]

  WritePermission:
    Type: AWS::Lambda::Permission
    Properties:
      Action: lambda:InvokeFunction
      FunctionName: !Ref WriteFunction.Alias
      Principal: elasticloadbalancing.amazonaws.com
      SourceArn: !Sub
        - arn:${AWS::Partition}:elasticloadbalancing:${AWS::Region}:${AWS::AccountId}:targetgroup/registrar-write-${Id}/*
        - *stack

  WriteTargets:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    DependsOn: WritePermission
    Properties:
      Name: !Sub ["registrar-write-${Id}", *stack]
      TargetType: lambda
      Targets: [{ Id: !Ref WriteFunction.Alias }]
      # Otherwise only the last value of a repeated query parameter arrives.
      TargetGroupAttributes: [{ Key: lambda.multi_value_headers.enabled, Value: "true" }]

  # template.yaml gives the reasons for the settings and permissions of this function.
  UiFunction:
    # checkov:skip=CKV_AWS_116:Calls are synchronous, so a dead-letter queue would get nothing.
    # checkov:skip=CKV_AWS_117:The function calls nothing inside a VPC.
    # checkov:skip=CKV_AWS_173:The environment has no secret in clear.
    Type: AWS::Serverless::Function
    Condition: HasUi
    Metadata:
      BuildMethod: rust-cargolambda
      BuildProperties:
        Binary: registrar-ui
    Properties:
      Description: The web UI at /ui; serves no route of the API
      CodeUri: ../functions/ui
      AutoPublishAliasAllProperties: true
      DeploymentPreference: { PassthroughCondition: true }
      ReservedConcurrentExecutions: !If [LimitsWriters, !Ref WriterConcurrency, !Ref AWS::NoValue]
      Tracing: !Select [0, [*tracing, !Ref UiUrl, !Ref UiDashboardUrl]]
      LoggingConfig:
        LogGroup: !Ref UiLogs
      Environment:
        Variables:
          REGISTRAR_UI_KEY_ARN: !Ref UiKey
          REGISTRAR_UI_URL: !Ref UiUrl
          REGISTRAR_UI_DASHBOARD_URL: !Ref UiDashboardUrl
      Policies:
        - Version: "2012-10-17"
          Statement:
            - *readTable
            - *decrypt
            - *secrets
            - *writeTable
            - { Sid: ReadUiKey, Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref UiKey }
            - Sid: NoKeysOrPolicy
              Effect: Deny
              Action: [dynamodb:PutItem, dynamodb:UpdateItem, dynamodb:DeleteItem]
              Resource: *tableArn
              Condition:
                ForAnyValue:StringLike:
                  dynamodb:LeadingKeys: [KEY, KEY/*/*, POL, POL/*, KEK, DEK/*, EVC/*]

  UiKey:
    # checkov:skip=CKV_AWS_149:Secrets Manager encrypts the secret with its own key, and no other account reads it.
    Type: AWS::SecretsManager::Secret
    Condition: HasUi
    Properties:
      Description: Signs the sessions of registrar's web UI. A new value signs everybody out.
      GenerateSecretString: { PasswordLength: 64, ExcludePunctuation: true }

  UiLogs:
    # checkov:skip=CKV_AWS_158:CloudWatch encrypts logs with its own key.
    Type: AWS::Logs::LogGroup
    Condition: HasUi
    Properties: { RetentionInDays: !Ref LogRetentionDays }

  UiPermission:
    Type: AWS::Lambda::Permission
    Condition: HasUi
    Properties:
      Action: lambda:InvokeFunction
      FunctionName: !Ref UiFunction.Alias
      Principal: elasticloadbalancing.amazonaws.com
      SourceArn: !Sub
        - arn:${AWS::Partition}:elasticloadbalancing:${AWS::Region}:${AWS::AccountId}:targetgroup/registrar-ui-${Id}/*
        - *stack

  UiTargets:
    Type: AWS::ElasticLoadBalancingV2::TargetGroup
    Condition: HasUi
    DependsOn: UiPermission
    Properties:
      Name: !Sub ["registrar-ui-${Id}", *stack]
      TargetType: lambda
      Targets: [{ Id: !Ref UiFunction.Alias }]
      # Otherwise an answer can set only one cookie.
      TargetGroupAttributes: [{ Key: lambda.multi_value_headers.enabled, Value: "true" }]

  # The read function cannot write the last use of a key. It logs the use, and the write function gets that line.
  KeyUse:
    Type: AWS::Logs::SubscriptionFilter
    Condition: NotesKeyUse
    DependsOn: KeyUsePermission
    Properties:
      LogGroupName: !Ref ReadLogs
      FilterPattern: '{ $.target = "registrar::key_use" }'
      DestinationArn: !Ref WriteFunction.Alias

  KeyUsePermission:
    Type: AWS::Lambda::Permission
    Condition: NotesKeyUse
    Properties:
      Action: lambda:InvokeFunction
      FunctionName: !Ref WriteFunction.Alias
      Principal: logs.amazonaws.com
      SourceArn: !GetAtt ReadLogs.Arn

  ReadLogs:
    # checkov:skip=CKV_AWS_158:CloudWatch encrypts logs with its own key.
    Type: AWS::Logs::LogGroup
    Properties: { RetentionInDays: !Ref LogRetentionDays }

  WriteLogs:
    # checkov:skip=CKV_AWS_158:CloudWatch encrypts logs with its own key.
    Type: AWS::Logs::LogGroup
    Properties: { RetentionInDays: !Ref LogRetentionDays }

  ServerErrorAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      <<: &alarm
        ComparisonOperator: GreaterThanOrEqualToThreshold
        EvaluationPeriods: 3
        DatapointsToAlarm: 2
        TreatMissingData: notBreaching
        AlarmActions: [!Ref AlarmTopicArn]
      AlarmDescription: At least 1 % of the responses are 5xx
      Threshold: 0.01
      Metrics:
        - { Id: result, Expression: "(FILL(balancer, 0) + FILL(targets, 0)) / requests" }
        - { Id: balancer, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/ApplicationELB, MetricName: HTTPCode_ELB_5XX_Count,
            Dimensions: [{ Name: LoadBalancer, Value: !GetAtt LoadBalancer.LoadBalancerFullName }] } } }
        - { Id: targets, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/ApplicationELB, MetricName: HTTPCode_Target_5XX_Count,
            Dimensions: [{ Name: LoadBalancer, Value: !GetAtt LoadBalancer.LoadBalancerFullName }] } } }
        - { Id: requests, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/ApplicationELB, MetricName: RequestCount,
            Dimensions: [{ Name: LoadBalancer, Value: !GetAtt LoadBalancer.LoadBalancerFullName }] } } }

  LatencyAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      <<: *alarm
      AlarmDescription: At least 1 % of the responses take 3 seconds or more
      Threshold: 3
      Namespace: AWS/ApplicationELB
      MetricName: TargetResponseTime
      Dimensions: [{ Name: LoadBalancer, Value: !GetAtt LoadBalancer.LoadBalancerFullName }]
      ExtendedStatistic: p99
      Period: 60

  # A burst lasts seconds, so one minute raises this alarm. It ends no rollout, since the callers cause it.
  FunctionThrottleAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      ComparisonOperator: GreaterThanOrEqualToThreshold
      EvaluationPeriods: 5
      DatapointsToAlarm: 1
      TreatMissingData: notBreaching
      AlarmActions: [!Ref AlarmTopicArn]
      AlarmDescription: Lambda throttles a function
      Threshold: 1
      Metrics:
        - { Id: result, Expression: "SUM(METRICS())" }
        - { Id: readers, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/Lambda, MetricName: Throttles, Dimensions: [{ Name: FunctionName, Value: !Ref ReadFunction }] } } }
        - { Id: writers, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/Lambda, MetricName: Throttles, Dimensions: [{ Name: FunctionName, Value: !Ref WriteFunction }] } } }
        - !If
          - HasUi
          - { Id: pages, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
              Namespace: AWS/Lambda, MetricName: Throttles, Dimensions: [{ Name: FunctionName, Value: !Ref UiFunction }] } } }
          - !Ref AWS::NoValue

  TableThrottleAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      <<: *alarm
      AlarmDescription: DynamoDB throttles the table
      Threshold: 1
      Metrics:
        - { Id: result, Expression: "SUM(METRICS())" }
        - { Id: reads, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/DynamoDB, MetricName: ReadThrottleEvents, Dimensions: [{ Name: TableName, Value: !Ref ExistingTable }] } } }
        - { Id: writes, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/DynamoDB, MetricName: WriteThrottleEvents, Dimensions: [{ Name: TableName, Value: !Ref ExistingTable }] } } }

Outputs:
  Url:
    Description: The value of schema.registry.url. With a certificate, clients use a name of it that leads to this host.
    Value: &url !If [HasCertificate, !Sub "https://${LoadBalancer.DNSName}", !Sub "http://${LoadBalancer.DNSName}"]
  FirstKeyCommand:
    Description: Run this next. It prints the first API key
    Value: !Join ["", ["registrar keys create --table ", !Ref ExistingTable, !Sub " --region ${AWS::Region} --principal admin --role administrator"]]
  DoctorCommand:
    Description: Then run this, with the key in REGISTRAR_API_KEY. With a certificate, put one of its names in the place of the host
    Value: !Join ["", ["registrar doctor ", *url, " --write"]]
  SecurityGroupId:
    Description: For rules that allow further clients
    Value: !Ref SecurityGroup
  PagesUrl:
    Condition: HasUi
    Description: The address of the web UI. Without UiUrl, put a name of the certificate in the place of the host.
    Value: !If [HasUiUrl, !Ref UiUrl, !Sub "https://${LoadBalancer.DNSName}/ui"]
  UiKeyArn:
    Condition: HasUi
    Description: The secret that signs the sessions of the web UI
    Value: !Ref UiKey
