AWSTemplateFormatVersion: "2010-09-09"
Transform: AWS::Serverless-2016-10-31
Description: >-
  Variant without API Gateway: the write function, which serves every route, behind a function URL over a table that
  exists. The URL is public, and callers need a key or a token. See docs/operate/aws-variants.md.

Metadata:
  # W1100 says that CloudFormation reads no YAML merges. `sam build` writes them out.
  # W1030 says that AlarmTopicArn is no boolean where it enables the rollout.
  cfn-lint: { config: { ignore_checks: [W1030, W1100] } }

Parameters:
  ExistingTable: { Type: String, Default: "", AllowedPattern: "([A-Za-z0-9_.-]{3,255})?",
    Description: "Name of the table, such as the output TableName of template.yaml. Required, unless TableName is set." }
  TableName: { Type: String, Default: "", AllowedPattern: "([A-Za-z0-9_.-]{3,255})?",
    Description: "An alias of the parameter ExistingTable." }
  # template.yaml describes the parameters from here on.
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
  ATableIsNamed:
    RuleCondition: !Equals [!Ref ExistingTable, ""]
    Assertions:
      - Assert: !Not [!Equals [!Ref TableName, ""]]
        AssertDescription: Set ExistingTable to the name of the table.
  OneTableIsNamed:
    RuleCondition: !And [!Not [!Equals [!Ref ExistingTable, ""]], !Not [!Equals [!Ref TableName, ""]]]
    Assertions:
      - Assert: !Equals [!Ref ExistingTable, !Ref TableName]
        AssertDescription: ExistingTable and TableName name different tables. Empty one of them.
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
  ByTableName: !Equals [!Ref ExistingTable, ""]
  LogsInvocations: !Equals [!Ref PlatformLog, "true"]
  ReadsSecrets: !Not [!Equals [!Ref SecretArns, ""]]
  Encrypts: !Not [!Equals [!Ref KmsDataKeys, ""]]
  IsReplica: !Equals [!Ref Replica, "true"]
  UnwrapsDeks: !Not [!Equals [!Ref KekKmsKeyArns, ""]]
  WrapsDeks: !And [!Condition UnwrapsDeks, !Not [!Condition IsReplica]]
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
      - [!Ref Tracing, !Ref Architecture, !Ref MemorySize, !Ref ExistingTable, !Ref TableName, !Ref Replica, !Ref IdRange,
         !Ref RequireApproval, !Ref SelfApproval, !Ref StrictSubjectNames, !Ref Search,
         !Ref OldClients, !Ref KekKmsKeyArns, !Ref WriterConcurrency,
         !Ref KmsDataKeys, !Ref LogLevel, !Ref AnonymousRead, !Ref Grants, !Ref Issuers, !Ref IdsBy, !Ref AccessCacheSeconds,
         !Ref MaxStalenessSeconds, !Ref PlatformLog, !Ref Settings,
         !Ref AuditDays, !Ref Metrics, !Ref RequestLog]
    # Lambda filters its own lines only in the JSON format. `LogLevel` has filtered those of the function already.
    LoggingConfig:
      LogFormat: !If [LogsInvocations, Text, JSON]
      SystemLogLevel: !If [LogsInvocations, !Ref AWS::NoValue, WARN]
      ApplicationLogLevel: !If [LogsInvocations, !Ref AWS::NoValue, TRACE]
    Environment:
      Variables:
        REGISTRAR_TABLE: &table !If [ByTableName, !Ref TableName, !Ref ExistingTable]
        REGISTRAR_REPLICA: !If [IsReplica, "true", !Ref AWS::NoValue]
        REGISTRAR_ID_RANGE: !Ref IdRange
        REGISTRAR_SEARCH: !Ref Search
        REGISTRAR_KMS_DATA_KEYS: !Ref KmsDataKeys
        REGISTRAR_KEK_KMS_KEY_ARNS: !Ref KekKmsKeyArns
        REGISTRAR_FRONTS: function-url
        REGISTRAR_ACCESS: keys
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
        REGISTRAR_METRICS: !Ref Metrics
        REGISTRAR_REQUEST_LOG: !Ref RequestLog
        REGISTRAR_SETTINGS: !Ref Settings
        RUST_LOG: !Ref LogLevel
        STACK_PARAMETERS: !Sub "${ExistingTable},${TableName},${MemorySize},${WriterConcurrency}"

Resources:
  # `Function` was open behind a URL that needed a signature. With another id, no update or rollback makes that code public.
  PublicFunction:
    # checkov:skip=CKV_AWS_116:Calls are synchronous, so a dead-letter queue would get nothing.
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
        LogGroup: !Ref Logs
      FunctionUrlConfig:
        # Kafka clients cannot sign. No address range guards the URL, so there is no parameter Access to open it.
        AuthType: NONE
      Policies:
        - Version: "2012-10-17"
          Statement:
            - &readTable
              Sid: ReadTable
              Effect: Allow
              Action: [dynamodb:GetItem, dynamodb:BatchGetItem, dynamodb:Query, dynamodb:Scan]
              Resource: &tableArn !Sub
                - arn:${AWS::Partition}:dynamodb:${AWS::Region}:${AWS::AccountId}:table/${Table}
                - Table: *table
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
            - !If
              - UnwrapsDeks
              - Sid: UnwrapDeks
                Effect: Allow
                Action: kms:Decrypt
                Resource: &kekKeys !Split [",", !Ref KekKmsKeyArns]
                # DEKs have no encryption context, and data keys of the metadata have one.
                Condition: &noContext { "Null": { "kms:EncryptionContextKeys": "true" } }
              - !Ref AWS::NoValue
            - !If
              - WrapsDeks
              - { Sid: WrapDeks, Effect: Allow, Action: "kms:Encrypt", Resource: *kekKeys, Condition: *noContext }
              - !Ref AWS::NoValue
            - &secrets !If
              - ReadsSecrets
              - { Sid: ReadSecrets, Effect: Allow, Action: secretsmanager:GetSecretValue, Resource: !Split [",", !Ref SecretArns] }
              - !Ref AWS::NoValue
            - &writeTable !If
              - IsReplica
              - !Ref AWS::NoValue
              - Sid: WriteTable
                Effect: Allow
                # TransactWriteItems has no action of its own: it needs those of its parts.
                Action: [dynamodb:PutItem, dynamodb:UpdateItem, dynamodb:DeleteItem, dynamodb:ConditionCheckItem]
                Resource: *tableArn

  Logs:
    # checkov:skip=CKV_AWS_158:CloudWatch encrypts logs with its own key.
    Type: AWS::Logs::LogGroup
    Properties: { RetentionInDays: !Ref LogRetentionDays }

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
      FunctionUrlConfig: { AuthType: NONE }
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
        - { Id: result, Expression: "FILL(errors, 0) / requests" }
        - { Id: errors, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/Lambda, MetricName: Url5xxCount, Dimensions: [{ Name: FunctionName, Value: !Ref PublicFunction }] } } }
        - { Id: requests, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/Lambda, MetricName: UrlRequestCount, Dimensions: [{ Name: FunctionName, Value: !Ref PublicFunction }] } } }

  LatencyAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      <<: *alarm
      AlarmDescription: At least 1 % of the responses take 3 seconds or more
      Threshold: 3000
      Namespace: AWS/Lambda
      MetricName: UrlRequestLatency
      Dimensions: [{ Name: FunctionName, Value: !Ref PublicFunction }]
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
        - { Id: writers, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/Lambda, MetricName: Throttles, Dimensions: [{ Name: FunctionName, Value: !Ref PublicFunction }] } } }
        - !If
          - HasUi
          - { Id: pages, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
              Namespace: AWS/Lambda, MetricName: Throttles, Dimensions: [{ Name: FunctionName, Value: !Ref UiFunction }] } } }
          - !Ref AWS::NoValue

  TableThrottleAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Metadata:
      # W1030 says that the name of the table may be empty. The rule ATableIsNamed excludes that.
      cfn-lint: { config: { ignore_checks: [W1030] } }
    Properties:
      <<: *alarm
      AlarmDescription: DynamoDB throttles the table
      Threshold: 1
      Metrics:
        - { Id: result, Expression: "SUM(METRICS())" }
        - { Id: reads, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/DynamoDB, MetricName: ReadThrottleEvents, Dimensions: [{ Name: TableName, Value: *table }] } } }
        - { Id: writes, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/DynamoDB, MetricName: WriteThrottleEvents, Dimensions: [{ Name: TableName, Value: *table }] } } }

Outputs:
  Url:
    Description: The function URL
    Value: !GetAtt PublicFunctionUrl.FunctionUrl
  FirstKeyCommand:
    Description: Run this next. It prints the first API key
    Value: !Join ["", ["registrar keys create --table ", *table, !Sub " --region ${AWS::Region} --principal admin --role administrator"]]
  DoctorCommand:
    Description: Then run this, with the key in REGISTRAR_API_KEY. It checks the deployment
    Value: !Join ["", ["registrar doctor ", !GetAtt PublicFunctionUrl.FunctionUrl, " --write"]]
  PagesUrl:
    Condition: HasUi
    Description: The address of the web UI
    Value: !If [HasUiUrl, !Ref UiUrl, !Sub "${UiFunctionUrl.FunctionUrl}ui"]
  UiKeyArn:
    Condition: HasUi
    Description: The secret that signs the sessions of the web UI
    Value: !Ref UiKey
