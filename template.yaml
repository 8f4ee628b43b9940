AWSTemplateFormatVersion: "2010-09-09"
Transform: AWS::Serverless-2016-10-31
Description: >-
  registrar, a Confluent-compatible schema registry: a read function, a write function and up to three optional ones
  over one DynamoDB table. See docs/operate/aws.md.

Metadata:
  # W1100 says that CloudFormation reads no YAML merges. `sam build` writes them out.
  # W1030 says that StreamArn may be empty where it is used. A rule excludes that. It also says that AlarmTopicArn is no boolean.
  cfn-lint: { config: { ignore_checks: [W1100, W1030] } }

# A number that is part of a version has its default in quotes: SAM gives 512 and "512" different ids.
Parameters:
  Access: { Type: String, Default: keys, AllowedValues: [keys, iam, authorizer, report-only, anonymous],
    Description: "How callers are identified: docs/operate/aws-access.md. report-only and anonymous let everybody read and write." }
  UserPoolArn: { Type: String, Default: "", AllowedPattern: '(arn:[a-z0-9-]+:cognito-idp:[a-z0-9-]+:[0-9]{12}:userpool/[\w-]+)?',
    Description: "With Access=authorizer, the Cognito user pool whose tokens the gateway accepts." }
  UserPoolScopes: { Type: String, Default: "", AllowedPattern: "([^, ]+(,[^, ]+)*)?",
    Description: "Comma-separated scopes; an access token needs one of them. If empty, the gateway accepts ID tokens." }
  AuthorizerArn: { Type: String, Default: "", AllowedPattern: '(arn:[a-z0-9-]+:lambda:[a-z0-9-]+:[0-9]{12}:function:[\w:-]+)?',
    Description: "With Access=authorizer, your own function for an authorizer of the type REQUEST." }
  CertificateRules: { Type: String, Default: "",
    Description: "Rules that map a client certificate (see infra/custom-domain.yaml) to a principal. If empty, certificates authenticate nobody." }
  DefaultEndpoint: { Type: String, Default: "true", AllowedValues: ["true", "false"],
    Description: "Whether the default endpoint (the output Url) is enabled. If false, no caller can bypass the mutual TLS of a custom domain." }
  AnonymousRead: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Whether a request without credentials may read every subject." }
  Grants: { Type: String, Default: "", AllowedPattern: '(\{.*\})?',
    Description: "Roles of principals and groups, as one line of JSON: docs/security/authorization.md." }
  Issuers: { Type: String, Default: "", AllowedPattern: '(\[.*\])?',
    Description: "Issuers of JWTs, as one line of JSON: docs/security/authentication.md. It names secrets by their ARNs." }
  SecretArns: { Type: String, Default: "", AllowedPattern: '(arn:[a-z0-9-]+:secretsmanager:[a-z0-9-]+:[0-9]{12}:secret:[\w/+=.@-]+(,(?!$)|$))*',
    Description: "Each secretArn and clientSecretArn of Issuers, separated by commas. The functions may read these secrets." }
  RequireApproval: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Whether a new version needs a caller who may approve drafts: docs/guides/versions.md." }
  SelfApproval: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Whether the author of a draft may approve it." }
  OldClients: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Whether Java clients get only the members of a response that those before 6.0.3 and 6.1.2 know: docs/guides/clients.md#old-clients." }
  StrictSubjectNames: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Whether new versions need a subject of 1 to 249 letters, digits, dots, underscores and hyphens." }
  IdsBy: { Type: String, Default: subject, AllowedValues: [context, subject],
    Description: "Whether a read by id needs a permission on the context, or on a subject that uses the id." }
  AccessCacheSeconds: { Type: Number, Default: "0", MinValue: 0, MaxValue: 3600,
    Description: "Seconds for which keys and policies are cached. This saves table reads, but delays a revocation by as much." }
  MaxStalenessSeconds: { Type: Number, Default: "0", MinValue: 0, MaxValue: 300,
    Description: "Seconds for which a cached response to a read is sent without checking the table. Changes and revocations may take effect that late." }
  AuditDays: { Type: Number, Default: "400", MinValue: 0, MaxValue: 36500,
    Description: "Days the table keeps an audit event. 0 records none." }
  AuditLogGroup: { Type: String, Default: "", AllowedPattern: '[\w./#-]{0,512}',
    Description: "Name of a log group of yours, which gets a copy of the audit events every five minutes. Empty for none." }
  AllowedCidrs:
    # Not CommaDelimitedList: the resource policy below needs a value that SAM itself can read and split.
    Type: String
    # A second restriction beside `Access`. The default lets no client in.
    Default: 127.0.0.1/32
    AllowedPattern: " *[0-9A-Fa-f.:]+(/[0-9]{1,3})? *(, *[0-9A-Fa-f.:]+(/[0-9]{1,3})? *)*"
    ConstraintDescription: addresses or ranges such as 203.0.113.0/24, separated by commas
    Description: >-
      Address ranges that may call the API, such as 203.0.113.0/24, separated by commas. 0.0.0.0/0 is every address.
  VpcEndpointIds: { Type: String, Default: "", AllowedPattern: "(vpce-[0-9a-f]+(,vpce-[0-9a-f]+)*)?",
    Description: "VPC endpoints of execute-api, separated by commas. If set, the API is private, and only they may call it." }
  # A stage cannot exceed the account's quota, whose smallest default is a rate of 2,500 with a burst of 1,250.
  ThrottlingRate: { Type: Number, Default: 2000, MinValue: 1,
    Description: "Requests per second that the API accepts for each route and method. It is a target, and does not cap the bill." }
  ThrottlingBurst: { Type: Number, Default: 1250, MinValue: 1,
    Description: "Requests above the rate that the API accepts at once, for each route and method." }
  StageName: { Type: String, Default: prod, AllowedPattern: "[A-Za-z0-9_]+",
    Description: "Last part of the default URL." }
  BasePath: { Type: String, Default: "", AllowedPattern: "(/[A-Za-z0-9._~/-]*[A-Za-z0-9._~-])?",
    Description: "Base path under which a custom domain maps the API, such as /registry. Empty for none." }
  AccessLog: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Logs each request with its caller. The account needs a CloudWatch role for API Gateway in this region." }
  DetailedMetrics: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Metrics for each path and method, which CloudWatch charges for." }
  Usage: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Whether the last day on which each principal fetched each schema id is stored: docs/guides/versions.md." }
  StoreRefusals: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Whether refused registrations and lookups are stored for seven days: docs/guides/troubleshooting.md." }
  Search: { Type: String, Default: "true", AllowedValues: ["true", "false"],
    Description: "Whether new versions get search hints, and GET /search is available." }
  Codecs: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Adds a function for POST /x/encode, /x/decode and /x/infer: docs/guides/codecs.md." }
  Ui: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Adds a function for the web UI at /ui, which has its own sign-in in every Access mode: docs/operate/aws-stack.md." }
  UiUrl: { Type: String, Default: "", AllowedPattern: '(https://[^\s?#@]+/ui)?',
    Description: "Public address of the web UI, such as https://registry.example.com/ui. Needed only for OIDC or behind a proxy." }
  UiDashboardUrl: { Type: String, Default: "", AllowedPattern: '(https://\S+)?',
    Description: "Address of a dashboard to which the web UI links, such as the output Url of infra/metrics.yaml. Empty for none." }
  Changes: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Turns the feed of changes on, and adds the function on the table's stream that delivers it: docs/guides/changes.md." }
  ChangesDays: { Type: Number, Default: "30", MinValue: 1, MaxValue: 36500,
    Description: "Days the feed keeps a change." }
  ChangesSource: { Type: String, Default: registrar, AllowedPattern: '([\w.~:/?#@!$&''()*+,;=\[\]-]|%[0-9A-Fa-f]{2})+',
    Description: "The source that each change names, such as the public URL of the registry." }
  EventBus: { Type: String, Default: "", AllowedPattern: '[\w./-]{0,256}',
    Description: "Name of an EventBridge bus that gets each change, such as default. Empty for none." }
  WebhooksSecret: { Type: String, Default: "", AllowedPattern: '(arn:[a-z0-9-]+:secretsmanager:[a-z0-9-]+:[0-9]{12}:secret:[\w/+=.@-]+)?',
    Description: "ARN of a secret with the JSON list of webhooks. Empty for none." }
  ExporterDestinations: { Type: String, Default: "", AllowedPattern: '(https?://[^\s,@?#*]+(,https?://[^\s,@?#*]+)*)?',
    Description: "URLs, separated by commas, of the registries and OAuth token endpoints that exporters may call. It needs Changes=true." }
  StreamArn: { Type: String, Default: "", AllowedPattern: '(arn:[a-z0-9-]+:dynamodb:[a-z0-9-]+:[0-9]{12}:table/[\w.-]+/stream/[\w.:-]+)?',
    Description: "With Changes=true, the stream of an ExistingTable. It may have any view type." }
  ExistingTable: { Type: String, Default: "", AllowedPattern: "([A-Za-z0-9_.-]{3,255})?",
    Description: "Name of the table to use. If empty, the stack creates an empty table. After deleting a stack, name the table that it has left." }
  ReplicaRegion: { Type: String, Default: "", AllowedPattern: "([a-z]+(-[a-z]+)+-[0-9]+)?",
    Description: "A second region for the stack's own table. Empty for none." }
  MaxReadUnits: { Type: String, Default: "none", AllowedPattern: "none|[1-9][0-9]*",
    Description: "Read request units per second above which DynamoDB throttles the stack's own table, in each region. It caps the bill." }
  MaxWriteUnits: { Type: String, Default: "none", AllowedPattern: "none|[1-9][0-9]*",
    Description: "Write request units per second above which DynamoDB throttles the stack's own table. It caps the bill." }
  Replica: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Whether another region writes the table. If true, the functions refuse every write and have no permission to write." }
  Architecture: { Type: String, Default: arm64, AllowedValues: [arm64, x86_64],
    Description: "Processor of the functions. The build compiles for the same one." }
  MemorySize: { Type: Number, Default: "512", MinValue: 128, MaxValue: 10240,
    Description: "Memory of each function in MB. Processor time grows with it." }
  ReaderConcurrency: { Type: String, Default: "none", AllowedPattern: "none|0|[1-9][0-9]*",
    Description: "Reserved concurrency of the read function, which is also its limit. 0 stops the function." }
  WriterConcurrency: { Type: String, Default: "none", AllowedPattern: "none|0|[1-9][0-9]*",
    Description: "Reserved concurrency of the write function, which is also its limit. 0 stops the function." }
  AlarmTopicArn: { Type: String, Default: "", AllowedPattern: "(arn:[a-z0-9-]+:sns:[a-z0-9-]+:[0-9]{12}:[A-Za-z0-9_-]+)?",
    Description: "SNS topic for the alarms. If empty, there are no alarms, and the stack does not use CodeDeploy." }
  Rollout:
    Type: String
    Default: Canary10Percent5Minutes
    AllowedValues: [Canary10Percent5Minutes, Canary10Percent15Minutes, Linear10PercentEvery1Minute, AllAtOnce]
    Description: How requests move to a new version, if there are alarms. An alarm moves them back, except with AllAtOnce.
  Metrics: { Type: String, Default: "off", AllowedValues: ["off", basic, detailed],
    Description: "Metrics of the registry itself, which CloudWatch charges for: docs/operate/monitoring.md." }
  RequestLog: { Type: String, Default: "false", AllowedValues: ["false", "true"],
    Description: "Whether the functions log each request with its principal, operation and subject." }
  PlatformLog: { Type: String, Default: "true", AllowedValues: ["false", "true"],
    Description: "Whether Lambda logs the start and the report of each successful invocation." }
  LogLevel: { Type: String, Default: info, AllowedValues: [error, warn, info, debug, trace],
    Description: "Level of the functions' logs." }
  LogRetentionDays:
    Type: Number
    Default: 30
    AllowedValues: [1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653]
    Description: Days the functions' logs are kept.
  Tracing: { Type: String, Default: PassThrough, AllowedValues: [Active, PassThrough],
    Description: "X-Ray. Active traces a sample of the requests. With PassThrough, Lambda records no trace, and only passes the header on." }
  IdRange:
    Type: String
    Default: ""
    AllowedPattern: "([1-9][0-9]{0,9}-[1-9][0-9]{0,9})?"
    Description: >-
      Ids that new schemas get, as FIRST-LAST. Empty for all. For a restored table, and for several regions:
      docs/operate/regions.md.
  KmsDataKeys:
    Type: String
    Default: ""
    AllowedPattern: "([A-Za-z0-9._-]{1,64}:[A-Za-z0-9+/]+=*(,[A-Za-z0-9._-]{1,64}:[A-Za-z0-9+/]+=*)*)?"
    Description: >-
      Keys that encrypt sensitive metadata, as comma-separated NAME:CIPHERTEXT; the first encrypts. Empty for none:
      then it is stored in plaintext. docs/security/metadata-encryption.md says how to make one.
  KmsKeyArn: { Type: String, Default: "", AllowedPattern: "(arn:[a-z0-9-]+:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+)?",
    Description: "The KMS key with which KmsDataKeys were made." }
  KekKmsKeyArns: { Type: String, Default: "", AllowedPattern: '(arn:[a-z0-9-]+:kms:[a-z0-9-]+:[0-9]{12}:key/[A-Za-z0-9-]+(,(?!$)|$))*',
    Description: "KMS keys that the functions use for shared KEKs, separated by commas; never KmsKeyArn: docs/guides/field-encryption.md." }
  Settings: { Type: String, Default: "", AllowedPattern: '([A-Z][A-Z0-9_]*=[^;]*(;|$))*',
    Description: "Settings that have no parameter, separated by semicolons, such as REGISTRAR_OUTAGE_SECONDS=0: docs/reference/settings.md." }

Rules:
  OneAuthorizer:
    RuleCondition: !Equals [!Ref Access, authorizer]
    Assertions:
      - Assert: !Or [!Not [!Equals [!Ref UserPoolArn, ""]], !Not [!Equals [!Ref AuthorizerArn, ""]]]
        AssertDescription: Access=authorizer needs UserPoolArn or AuthorizerArn.
      - Assert: !Or [!Equals [!Ref UserPoolArn, ""], !Equals [!Ref AuthorizerArn, ""]]
        AssertDescription: Set only one of UserPoolArn and AuthorizerArn.
  NoUnusedAuthorizer:
    RuleCondition: !Not [!Equals [!Ref Access, authorizer]]
    Assertions:
      - Assert: !And [!Equals [!Ref UserPoolArn, ""], !Equals [!Ref AuthorizerArn, ""]]
        AssertDescription: UserPoolArn and AuthorizerArn need Access=authorizer.
  TheGatewayAloneIdentifies:
    RuleCondition: !Or [!Equals [!Ref Access, iam], !Equals [!Ref Access, authorizer]]
    Assertions:
      - Assert: !And [!Equals [!Ref AnonymousRead, "false"], !Equals [!Ref CertificateRules, ""]]
        AssertDescription: AnonymousRead and CertificateRules need Access=keys.
      - Assert: !Or [!Equals [!Ref Issuers, ""], !Equals [!Ref Ui, "true"]]
        AssertDescription: Issuers need Access=keys, or Ui=true for the sign-in to the web UI.
  TheWritingRegionCopiesTheAudit:
    RuleCondition: !Not [!Equals [!Ref AuditLogGroup, ""]]
    Assertions:
      - Assert: !Equals [!Ref Replica, "false"]
        AssertDescription: A replica cannot note what it has copied. Set AuditLogGroup in the region that writes.
  TheWritingRegionDeliversChanges:
    RuleCondition: !Equals [!Ref Changes, "true"]
    Assertions:
      - Assert: !Equals [!Ref Replica, "false"]
        AssertDescription: A replica has no feed. Set Changes in the region that writes.
      - Assert: !Or [!Equals [!Ref ExistingTable, ""], !Not [!Equals [!Ref StreamArn, ""]]]
        AssertDescription: Changes=true over an ExistingTable needs StreamArn. Give the table a stream with update-table.
      - Assert: !Or [!Not [!Equals [!Ref ExistingTable, ""]], !Equals [!Ref StreamArn, ""]]
        AssertDescription: StreamArn is only for an ExistingTable.
  DestinationsNeedChanges:
    RuleCondition: !Equals [!Ref Changes, "false"]
    Assertions:
      - Assert: !And [!Equals [!Ref EventBus, ""], !Equals [!Ref WebhooksSecret, ""]]
        AssertDescription: EventBus and WebhooksSecret need Changes=true.
      - Assert: !Equals [!Ref ExporterDestinations, ""]
        AssertDescription: ExporterDestinations needs Changes=true.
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
  PrivateApiHasNoRanges:
    RuleCondition: !Not [!Equals [!Ref VpcEndpointIds, ""]]
    Assertions:
      - Assert: !Equals [!Ref AllowedCidrs, 127.0.0.1/32]
        AssertDescription: A private API ignores AllowedCidrs. Set it to 127.0.0.1/32, and use the endpoints' security groups.
  ReplicaRegionIsForTheOwnTable:
    RuleCondition: !Not [!Equals [!Ref ReplicaRegion, ""]]
    Assertions:
      - Assert: !Equals [!Ref ExistingTable, ""]
        AssertDescription: The stack does not change an ExistingTable. Leave ReplicaRegion empty, and use update-table.
  CapsAreForTheOwnTable:
    RuleCondition: !Not [!Equals [!Ref ExistingTable, ""]]
    Assertions:
      - Assert: !And [!Equals [!Ref MaxReadUnits, "none"], !Equals [!Ref MaxWriteUnits, "none"]]
        AssertDescription: The stack does not change an ExistingTable. Set MaxReadUnits and MaxWriteUnits to none, and use update-table.

Conditions:
  ByIam: !Equals [!Ref Access, iam]
  ByUserPool: !Not [!Equals [!Ref UserPoolArn, ""]]
  ByOwnAuthorizer: !Not [!Equals [!Ref AuthorizerArn, ""]]
  HasScopes: !Not [!Equals [!Ref UserPoolScopes, ""]]
  HasDefaultEndpoint: !Equals [!Ref DefaultEndpoint, "true"]
  CopiesAudit: !Not [!Equals [!Ref AuditLogGroup, ""]]
  TracingActive: !Equals [!Ref Tracing, Active]
  IsPrivate: !Not [!Equals [!Ref VpcEndpointIds, ""]]
  LogsAccess: !Equals [!Ref AccessLog, "true"]
  HasDetailedMetrics: !Equals [!Ref DetailedMetrics, "true"]
  OwnsTable: !Equals [!Ref ExistingTable, ""]
  HasSecondRegion: !Not [!Equals [!Ref ReplicaRegion, ""]]
  CapsReads: !Not [!Equals [!Ref MaxReadUnits, "none"]]
  CapsWrites: !Not [!Equals [!Ref MaxWriteUnits, "none"]]
  # In other partitions the gateway does not offer TLS 1.0, and has other security policies.
  OffersOldTls: !Or [!Equals [!Ref AWS::Partition, aws], !Equals [!Ref AWS::Partition, aws-cn]]
  LogsInvocations: !Equals [!Ref PlatformLog, "true"]
  ReadsSecrets: !Not [!Equals [!Ref SecretArns, ""]]
  Encrypts: !Not [!Equals [!Ref KmsDataKeys, ""]]
  IsReplica: !Equals [!Ref Replica, "true"]
  UnwrapsDeks: !Not [!Equals [!Ref KekKmsKeyArns, ""]]
  WrapsDeks: !And [!Condition UnwrapsDeks, !Not [!Condition IsReplica]]
  NotesKeyUse: !And
    - !Not [!Condition IsReplica]
    - !Or [!Equals [!Ref Access, keys], !Equals [!Ref Access, report-only], !Equals [!Ref Usage, "true"],
           !Equals [!Ref StoreRefusals, "true"]]
  HasCodecs: !Equals [!Ref Codecs, "true"]
  LimitsReaders: !Not [!Equals [!Ref ReaderConcurrency, "none"]]
  HasUi: !Equals [!Ref Ui, "true"]
  HasUiUrl: !Not [!Equals [!Ref UiUrl, ""]]
  AllowsUiByName: !And [!Condition HasUi, !Or [!Condition ByIam, !Condition ByOwnAuthorizer]]
  LimitsWriters: !Not [!Equals [!Ref WriterConcurrency, "none"]]
  HasAlarms: !Not [!Equals [!Ref AlarmTopicArn, ""]]
  HasChanges: !Equals [!Ref Changes, "true"]
  HasEventBus: !Not [!Equals [!Ref EventBus, ""]]
  HasExporters: !Not [!Equals [!Ref ExporterDestinations, ""]]
  HasWebhooks: !Not [!Equals [!Ref WebhooksSecret, ""]]
  WatchesChanges: !And [!Condition HasChanges, !Condition HasAlarms]
  WatchesAccessLog: !And [!Condition LogsAccess, !Condition HasAlarms]
  Gradual: !And [!Condition HasAlarms, !Not [!Equals [!Ref Rollout, AllAtOnce]]]

Globals:
  Function:
    Runtime: provided.al2023
    Architectures: [!Ref Architecture]
    Handler: bootstrap
    MemorySize: !Ref MemorySize
    # Below the 29 seconds that API Gateway waits, so that the client gets the function's own answer. A request waits for the
    # table until 2 seconds before this, at most 20 seconds.
    Timeout: 25
    AutoPublishAlias: live
    # A version that is kept can still be invoked, with the `Access` that it had.
    VersionDeletionPolicy: Delete
    DeploymentPreference:
      # Without alarms the stack has no CodeDeploy resources, which some new accounts cannot create. SAM decides this before
      # CloudFormation evaluates conditions, so `!If` would always count as true. It does put in parameters, and "" counts as false.
      Enabled: !Ref AlarmTopicArn
      Type: !If [Gradual, !Ref Rollout, AllAtOnce]
      Alarms: !If
        - Gradual
        - [!Ref ServerErrorAlarm, !Ref LatencyAlarm, !Ref TableThrottleAlarm]
        - []
    # The value is the first item. SAM publishes a version if the text of a function changes, and `!Ref` is the same text for
    # every value. In this property SAM puts in the values first. So the list names every parameter that is part of a version;
    # a change of one that is missing would never reach the alias.
    Tracing: &tracing !Select
      - 0
      - [!Ref Tracing, !Ref Architecture, !Ref MemorySize, !Ref ExistingTable, !Ref Replica, !Ref BasePath, !Ref IdRange,
         !Ref RequireApproval, !Ref SelfApproval, !Ref StrictSubjectNames, !Ref Search, !Ref Changes, !Ref ChangesSource,
         !Ref ExporterDestinations, !Ref Usage, !Ref StoreRefusals,
         !Ref OldClients, !Ref KekKmsKeyArns, !Ref ReaderConcurrency, !Ref WriterConcurrency,
         !Ref KmsDataKeys, !Ref LogLevel, !Ref AnonymousRead, !Ref Grants, !Ref Issuers, !Ref IdsBy, !Ref AccessCacheSeconds,
         !Ref MaxStalenessSeconds, !Ref PlatformLog, !Ref Settings,
         !Ref AuditDays, !Ref Metrics, !Ref RequestLog, !Ref Access, !Ref CertificateRules, !Ref AuditLogGroup]
    # Lambda filters its own lines only in the JSON format. `LogLevel` has filtered those of the function already.
    LoggingConfig:
      LogFormat: !If [LogsInvocations, Text, JSON]
      SystemLogLevel: !If [LogsInvocations, !Ref AWS::NoValue, WARN]
      ApplicationLogLevel: !If [LogsInvocations, !Ref AWS::NoValue, TRACE]
    Environment:
      Variables:
        REGISTRAR_TABLE: &table !If [OwnsTable, !Ref GlobalTable, !Ref ExistingTable]
        REGISTRAR_REPLICA: !If [IsReplica, "true", !Ref AWS::NoValue]
        REGISTRAR_BASE_PATH: !Ref BasePath
        REGISTRAR_ID_RANGE: !Ref IdRange
        REGISTRAR_SEARCH: !Ref Search
        REGISTRAR_CHANGES: !Ref Changes
        REGISTRAR_CHANGES_SOURCE: !Ref ChangesSource
        REGISTRAR_EXPORTER_DESTINATIONS: !Ref ExporterDestinations
        REGISTRAR_USAGE: !Ref Usage
        REGISTRAR_STORE_REFUSALS: !Ref StoreRefusals
        REGISTRAR_KMS_DATA_KEYS: !Ref KmsDataKeys
        REGISTRAR_KEK_KMS_KEY_ARNS: !Ref KekKmsKeyArns
        REGISTRAR_FRONTS: rest-api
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
        REGISTRAR_AUDIT_LOG_GROUP: !Ref AuditLogGroup
        REGISTRAR_METRICS: !Ref Metrics
        REGISTRAR_REQUEST_LOG: !Ref RequestLog
        REGISTRAR_SETTINGS: !Ref Settings
        RUST_LOG: !Ref LogLevel
        # No function reads this. Lambda refuses a new version of a function that has not changed, and these parameters can
        # change the id of a version and nothing else, as ExistingTable does if it names the stack's own table.
        STACK_PARAMETERS: !Sub "${ExistingTable},${MemorySize},${ReaderConcurrency},${WriterConcurrency}"

Resources:
  # Kept when the stack is deleted: schemas are needed as long as data that was written with them.
  # `Table` was the logical id in 0.1.0, and CloudFormation cannot change the type of a resource.
  GlobalTable:
    Type: AWS::DynamoDB::GlobalTable
    Condition: OwnsTable
    DeletionPolicy: Retain
    UpdateReplacePolicy: Retain
    Properties:
      BillingMode: PAY_PER_REQUEST
      Replicas:
        - Region: !Ref AWS::Region
          DeletionProtectionEnabled: true
          PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true }
          ReadOnDemandThroughputSettings: &readCap !If [CapsReads, { MaxReadRequestUnits: !Ref MaxReadUnits }, !Ref AWS::NoValue]
        - !If
          - HasSecondRegion
          - Region: !Ref ReplicaRegion
            DeletionProtectionEnabled: true
            PointInTimeRecoverySpecification: { PointInTimeRecoveryEnabled: true }
            ReadOnDemandThroughputSettings: *readCap
          - !Ref AWS::NoValue
      WriteOnDemandThroughputSettings: !If [CapsWrites, { MaxWriteRequestUnits: !Ref MaxWriteUnits }, !Ref AWS::NoValue]
      # A second region and ChangesFunction need the stream.
      StreamSpecification: { StreamViewType: NEW_AND_OLD_IMAGES }
      # Only audit events and the changes of the feed have the attribute.
      TimeToLiveSpecification: { AttributeName: expires, Enabled: true }
      SSESpecification:
        SSEEnabled: true
        SSEType: KMS
      AttributeDefinitions:
        - { AttributeName: pk, AttributeType: S }
        - { AttributeName: sk, AttributeType: S }
      KeySchema:
        - { AttributeName: pk, KeyType: HASH }
        - { AttributeName: sk, KeyType: RANGE }

  # A REST API and not an HTTP API, which decodes the path, so that /subjects/a%2Fb would become /subjects/a/b.
  Api:
    # checkov:skip=CKV_AWS_120:A cache would answer with versions that are out of date.
    # checkov:skip=CKV_AWS_73:The parameter Tracing switches it on.
    # checkov:skip=CKV_AWS_76:The parameter AccessLog switches it on. It needs a role of the whole account.
    Type: AWS::Serverless::Api
    # The body names the aliases as text, so CloudFormation sees no reference to them.
    DependsOn: [ReadFunctionAliaslive, WriteFunctionAliaslive]
    Properties:
      StageName: !Ref StageName
      # Without this SAM makes a second stage of its own.
      OpenApiVersion: "3.0.1"
      EndpointConfiguration:
        Type: !If [IsPrivate, PRIVATE, REGIONAL]
        VPCEndpointIds: !If [IsPrivate, !Split [",", !Ref VpcEndpointIds], !Ref AWS::NoValue]
      # API keys travel here, and the default policy accepts TLS 1.0. STRICT would refuse callers behind a proxy.
      SecurityPolicy: &tls !If [OffersOldTls, SecurityPolicy_TLS13_1_2_2021_06, !Ref AWS::NoValue]
      EndpointAccessMode: &accessMode !If [OffersOldTls, BASIC, !Ref AWS::NoValue]
      DisableExecuteApiEndpoint: !If [HasDefaultEndpoint, false, true]
      AccessLogSetting: !If
        - LogsAccess
        - DestinationArn: !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${AccessLogs}"
          Format: >-
            {"requestId":"$context.requestId", "time":"$context.requestTime", "ip":"$context.identity.sourceIp",
            "vpcEndpoint":"$context.identity.vpceId", "principal":"$context.authorizer.principalId",
            "iamPrincipal":"$context.identity.userArn", "method":"$context.httpMethod", "path":"$context.path",
            "status":"$context.status", "milliseconds":"$context.responseLatency",
            "lambdaRequestId":"$context.integration.requestId", "gatewayError":"$context.error.responseType"}
        - !Ref AWS::NoValue
      TracingEnabled: !If [TracingActive, true, false]
      # A resource policy reaches callers only with a new deployment, whose id SAM makes from the body. In `Auth` SAM puts
      # the value of the parameter into the body first; a policy written into the body itself is hashed as `!Ref`, so that a
      # changed value would never be deployed.
      Auth:
        ResourcePolicy:
          CustomStatements:
            - Effect: Deny
              Principal: "*"
              # The value is the first item. The others are the parameters that change the body outside `Auth`.
              Action: !Select
                - 0
                - [execute-api:Invoke, !Ref Access, !Ref UserPoolArn, !Ref UserPoolScopes, !Ref AuthorizerArn, !Ref DefaultEndpoint,
                   !Ref Codecs, !Ref Ui]
              Resource: execute-api:/*
              Condition: !If
                - IsPrivate
                - StringNotEquals: { "aws:SourceVpce": !Split [",", !Ref VpcEndpointIds] }
                # The inner Split and the Join remove spaces.
                - NotIpAddress: { "aws:SourceIp": !Split [",", !Join ["", !Split [" ", !Ref AllowedCidrs]]] }
            # An Allow here would let in callers whom neither IAM nor an own authorizer allows. A user pool needs it, and so does
            # a method without authorization. The stage is named, since a `*` in its place also matches methods and paths.
            - !If
              - ByIam
              - !Ref AWS::NoValue
              - Effect: Allow
                Principal: "*"
                Action: execute-api:Invoke
                Resource: !If
                  - ByOwnAuthorizer
                  - - !Sub execute-api:/${StageName}/GET/live
                    - !Sub execute-api:/${StageName}/GET/health
                    - !Sub execute-api:/${StageName}/GET/ready
                  - execute-api:/*
            # Each wildcard follows stage, method and `/ui/`, so it matches no path of the API.
            - !If
              - AllowsUiByName
              - Effect: Allow
                Principal: "*"
                Action: execute-api:Invoke
                Resource:
                  - !Sub execute-api:/${StageName}/GET/ui
                  - !Sub execute-api:/${StageName}/GET/ui/*
                  - !Sub execute-api:/${StageName}/HEAD/ui
                  - !Sub execute-api:/${StageName}/HEAD/ui/*
                  - !Sub execute-api:/${StageName}/POST/ui
                  - !Sub execute-api:/${StageName}/POST/ui/*
              - !Ref AWS::NoValue
      MethodSettings:
        - ResourcePath: /*
          HttpMethod: "*"
          MetricsEnabled: !If [HasDetailedMetrics, true, false]
          ThrottlingRateLimit: !Ref ThrottlingRate
          ThrottlingBurstLimit: !Ref ThrottlingBurst
      DefinitionBody:
        openapi: "3.0.1"
        info: { title: !Ref AWS::StackName, version: "1" }
        # SAM writes DisableExecuteApiEndpoint into this entry. The one that it would make itself lacks the url.
        servers: [{ url: / }]
        # A new body overwrites the settings of the API, so it repeats these.
        x-amazon-apigateway-security-policy: *tls
        x-amazon-apigateway-endpoint-access-mode: *accessMode
        # Answers may be gzip, which the gateway passes on unchanged only for a binary type.
        x-amazon-apigateway-binary-media-types: ["*/*"]
        components:
          securitySchemes:
            iam: !If
              - ByIam
              - { type: apiKey, name: Authorization, in: header, x-amazon-apigateway-authtype: awsSigv4 }
              - !Ref AWS::NoValue
            pool: !If
              - ByUserPool
              - { type: apiKey, name: Authorization, in: header, x-amazon-apigateway-authtype: cognito_user_pools,
                  x-amazon-apigateway-authorizer: { type: cognito_user_pools, providerARNs: [!Ref UserPoolArn] } }
              - !Ref AWS::NoValue
            own: !If
              - ByOwnAuthorizer
              - type: apiKey
                name: Unused
                in: header
                x-amazon-apigateway-authtype: custom
                x-amazon-apigateway-authorizer:
                  type: request
                  # A cached verdict would outlast a revocation.
                  authorizerResultTtlInSeconds: 0
                  authorizerUri: !Sub "arn:${AWS::Partition}:apigateway:${AWS::Region}:lambda:path/2015-03-31/functions/${AuthorizerArn}/invocations"
              - !Ref AWS::NoValue
        # The gateway's own answers, in the form that clients of the registry parse. `messageString` has its quotes.
        x-amazon-apigateway-gateway-responses:
          DEFAULT_4XX:
            responseTemplates: { application/json: '{"error_code":400,"message":$context.error.messageString}' }
          UNAUTHORIZED:
            statusCode: "401"
            responseParameters: &challenge
              gatewayresponse.header.WWW-Authenticate: !If [ByIam, "'AWS4-HMAC-SHA256'", "'Bearer realm=\"registrar\"'"]
            responseTemplates: { application/json: '{"error_code":401,"message":$context.error.messageString}' }
          ACCESS_DENIED: &forbidden
            statusCode: "403"
            responseParameters: *challenge
            responseTemplates: { application/json: '{"error_code":403,"message":$context.error.messageString}' }
          MISSING_AUTHENTICATION_TOKEN: *forbidden
          EXPIRED_TOKEN: *forbidden
          INVALID_SIGNATURE: *forbidden
          WAF_FILTERED: *forbidden
          REQUEST_TOO_LARGE:
            statusCode: "413"
            responseTemplates: { application/json: '{"error_code":413,"message":$context.error.messageString}' }
          THROTTLED: &throttled
            statusCode: "429"
            responseTemplates: { application/json: '{"error_code":429,"message":$context.error.messageString}' }
          QUOTA_EXCEEDED: *throttled
          DEFAULT_5XX: &failed
            statusCode: "502"
            responseTemplates: { application/json: '{"error_code":502,"message":"The function failed or is throttled"}' }
          INTEGRATION_FAILURE: *failed
          INTEGRATION_TIMEOUT:
            statusCode: "504"
            responseTemplates: { application/json: '{"error_code":504,"message":"No response in time; a write may have taken effect"}' }
        # A route that only reads goes to the function that can only read, everything else to the other one:
        # tests/deploy/routes.py compares these paths with the route table.
        # Each path is listed with all its methods, since the gateway takes the longest path that matches and answers 403
        # if the method is missing there. It removes a slash at the end before it matches.
        paths:
          # All paths that are not listed below.
          "/":
            get: &read
              security: &security !If
                - ByIam
                - [{ iam: [] }]
                - !If
                  - ByUserPool
                  - [{ pool: !If [HasScopes, !Split [",", !Ref UserPoolScopes], []] }]
                  - !If [ByOwnAuthorizer, [{ own: [] }], []]
              responses: &responses { "200": { description: The response of the function with any status } }
              x-amazon-apigateway-integration: &reader
                type: aws_proxy
                httpMethod: POST
                uri: !Sub "arn:${AWS::Partition}:apigateway:${AWS::Region}:lambda:path/2015-03-31/functions/${ReadFunction.Arn}:live/invocations"
            head: *read
            post: *read
            x-amazon-apigateway-any-method: &write
              security: *security
              responses: *responses
              x-amazon-apigateway-integration:
                type: aws_proxy
                httpMethod: POST
                uri: !Sub "arn:${AWS::Partition}:apigateway:${AWS::Region}:lambda:path/2015-03-31/functions/${WriteFunction.Arn}:live/invocations"
          "/{proxy+}":
            { get: *read, head: *read, x-amazon-apigateway-any-method: *write,
              parameters: [&proxy { name: proxy, in: path, required: true, schema: { type: string } }] }
          # Probes need no credentials. With IAM they do, since the resource policy then has no Allow for them.
          "/live": &probe
            get:
              security: !If [ByIam, [{ iam: [] }], []]
              responses: *responses
              x-amazon-apigateway-integration: *reader
            head: *read
            x-amazon-apigateway-any-method: *write
          "/health": *probe
          "/ready": *probe
          # POST /subjects/{subject} looks a schema up and is a read; deeper paths register and delete.
          "/subjects": { get: *read, head: *read, x-amazon-apigateway-any-method: *write }
          "/subjects/{subject}":
            { get: *read, head: *read, post: *read, x-amazon-apigateway-any-method: *write,
              parameters: [&subject { name: subject, in: path, required: true, schema: { type: string } }] }
          "/subjects/{subject}/{proxy+}":
            { get: *read, head: *read, x-amazon-apigateway-any-method: *write, parameters: [*subject, *proxy] }
          # The dry run of a registration is a read.
          "/subjects/{subject}/validate":
            { get: *read, head: *read, post: *read, x-amazon-apigateway-any-method: *write, parameters: [*subject] }
          # Every check of compatibility is a read.
          "/compatibility": { get: *read, head: *read, x-amazon-apigateway-any-method: *write }
          "/compatibility/{proxy+}":
            { get: *read, head: *read, post: *read, x-amazon-apigateway-any-method: *write, parameters: [*proxy] }
          # POST /associations:batchGet is a read.
          "/associations:batchGet": { get: *read, head: *read, post: *read, x-amazon-apigateway-any-method: *write }
          "/x": { get: *read, head: *read, x-amazon-apigateway-any-method: *write }
          "/x/{proxy+}": { get: *read, head: *read, x-amazon-apigateway-any-method: *write, parameters: [*proxy] }
          # Without their function, the read function answers that the codecs are off.
          "/x/encode": &codec
            get: *read
            head: *read
            post: &convert
              security: *security
              responses: *responses
              x-amazon-apigateway-integration:
                type: aws_proxy
                httpMethod: POST
                uri: !If
                  - HasCodecs
                  # By reference, since `DependsOn` cannot name an alias that may not exist.
                  - !Sub
                    - arn:${AWS::Partition}:apigateway:${AWS::Region}:lambda:path/2015-03-31/functions/${Alias}/invocations
                    - Alias: !Ref CodecFunction.Alias
                  - !Sub "arn:${AWS::Partition}:apigateway:${AWS::Region}:lambda:path/2015-03-31/functions/${ReadFunction.Arn}:live/invocations"
            x-amazon-apigateway-any-method: *write
          "/x/decode": *codec
          "/x/infer": *codec
          # A browser cannot sign or send a token, so the function of the web UI checks its own sessions.
          "/ui": !If
            - HasUi
            - get: &page
                security: []
                responses: *responses
                x-amazon-apigateway-integration:
                  type: aws_proxy
                  httpMethod: POST
                  uri: !Sub
                    - arn:${AWS::Partition}:apigateway:${AWS::Region}:lambda:path/2015-03-31/functions/${Alias}/invocations
                    - Alias: !Ref UiFunction.Alias
              head: *page
              post: *page
              x-amazon-apigateway-any-method: *write
            - !Ref AWS::NoValue
          "/ui/{proxy+}": !If
            - HasUi
            - { get: *page, head: *page, post: *page, x-amazon-apigateway-any-method: *write, parameters: [*proxy] }
            - !Ref AWS::NoValue
          # The paths of the API below the prefix of a context.
          "/contexts": { get: *read, head: *read, x-amazon-apigateway-any-method: *write }
          "/contexts/{context}":
            { get: *read, head: *read, x-amazon-apigateway-any-method: *write,
              parameters: [&context { name: context, in: path, required: true, schema: { type: string } }] }
          "/contexts/{context}/{proxy+}":
            { get: *read, head: *read, x-amazon-apigateway-any-method: *write, parameters: [*context, *proxy] }
          "/contexts/{context}/x":
            { get: *read, head: *read, x-amazon-apigateway-any-method: *write, parameters: [*context] }
          "/contexts/{context}/x/{proxy+}":
            { get: *read, head: *read, x-amazon-apigateway-any-method: *write, parameters: [*context, *proxy] }
          "/contexts/{context}/x/encode": &codecInContext
            { get: *read, head: *read, post: *convert, x-amazon-apigateway-any-method: *write, parameters: [*context] }
          "/contexts/{context}/x/decode": *codecInContext
          "/contexts/{context}/x/infer": *codecInContext
          "/contexts/{context}/subjects":
            { get: *read, head: *read, x-amazon-apigateway-any-method: *write, parameters: [*context] }
          "/contexts/{context}/subjects/{subject}":
            { get: *read, head: *read, post: *read, x-amazon-apigateway-any-method: *write, parameters: [*context, *subject] }
          "/contexts/{context}/subjects/{subject}/{proxy+}":
            { get: *read, head: *read, x-amazon-apigateway-any-method: *write, parameters: [*context, *subject, *proxy] }
          "/contexts/{context}/subjects/{subject}/validate":
            { get: *read, head: *read, post: *read, x-amazon-apigateway-any-method: *write, parameters: [*context, *subject] }
          "/contexts/{context}/compatibility":
            { get: *read, head: *read, x-amazon-apigateway-any-method: *write, parameters: [*context] }
          "/contexts/{context}/compatibility/{proxy+}":
            { get: *read, head: *read, post: *read, x-amazon-apigateway-any-method: *write, parameters: [*context, *proxy] }
          "/contexts/{context}/associations:batchGet":
            { get: *read, head: *read, post: *read, x-amazon-apigateway-any-method: *write, parameters: [*context] }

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
      CodeUri: functions/read
      AutoPublishAliasAllProperties: true
      ReservedConcurrentExecutions: !If [LimitsReaders, !Ref ReaderConcurrency, !Ref AWS::NoValue]
      LoggingConfig:
        LogGroup: !Ref ReadLogs
      Policies: &readerPolicies
        - Version: "2012-10-17"
          Statement:
            - &readTable
              Sid: ReadTable
              Effect: Allow
              Action: [dynamodb:GetItem, dynamodb:BatchGetItem, dynamodb:Query, dynamodb:Scan]
              Resource: &tableArn !Sub
                - arn:${AWS::Partition}:dynamodb:${AWS::Region}:${AWS::AccountId}:table/${Name}
                - Name: *table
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
            # The policy that SAM gives every function lets it write to every log group.
            - &noAuditEvents !If
              - CopiesAudit
              - Sid: NoAuditEvents
                Effect: Deny
                Action: &writeLog [logs:CreateLogStream, logs:PutLogEvents]
                Resource: &auditLog !Sub "arn:${AWS::Partition}:logs:${AWS::Region}:${AWS::AccountId}:log-group:${AuditLogGroup}:*"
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
      CodeUri: functions/write
      AutoPublishAliasAllProperties: true
      ReservedConcurrentExecutions: !If [LimitsWriters, !Ref WriterConcurrency, !Ref AWS::NoValue]
      LoggingConfig:
        LogGroup: !Ref WriteLogs
      Environment:
        Variables:
          REGISTRAR_FRONTS: !Join ["", [rest-api, !If [NotesKeyUse, ",key-use-log", ""], !If [CopiesAudit, ",audit-schedule", ""]]]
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
            - !If [CopiesAudit, { Sid: CopyAudit, Effect: Allow, Action: *writeLog, Resource: *auditLog }, !Ref AWS::NoValue]
            - &writeTable !If
              - IsReplica
              - !Ref AWS::NoValue
              - Sid: WriteTable
                Effect: Allow
                # TransactWriteItems has no action of its own: it needs those of its parts.
                Action: [dynamodb:PutItem, dynamodb:UpdateItem, dynamodb:DeleteItem, dynamodb:ConditionCheckItem]
                Resource: *tableArn

  CodecFunction:
    # checkov:skip=CKV_AWS_116:Calls are synchronous, so a dead-letter queue would get nothing.
    # checkov:skip=CKV_AWS_117:The function calls nothing inside a VPC.
    # checkov:skip=CKV_AWS_173:The environment has no secret in clear.
    Type: AWS::Serverless::Function
    Condition: HasCodecs
    Metadata:
      BuildMethod: rust-cargolambda
      BuildProperties:
        Binary: registrar-codec
    Properties:
      Description: Encodes and decodes messages, infers schemas; changes nothing
      CodeUri: functions/codec
      AutoPublishAliasAllProperties: true
      DeploymentPreference: { PassthroughCondition: true }
      ReservedConcurrentExecutions: !If [LimitsReaders, !Ref ReaderConcurrency, !Ref AWS::NoValue]
      # The subscription of this group notes the use of keys.
      LoggingConfig:
        LogGroup: !Ref ReadLogs
      Policies: *readerPolicies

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
      CodeUri: functions/ui
      AutoPublishAliasAllProperties: true
      DeploymentPreference: { PassthroughCondition: true }
      # The web UI writes, so WriterConcurrency=0 must stop it, too.
      ReservedConcurrentExecutions: !If [LimitsWriters, !Ref WriterConcurrency, !Ref AWS::NoValue]
      # Two more parameters are part of a version of this function.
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
            - *noAuditEvents
            - *writeTable
            - { Sid: ReadUiKey, Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref UiKey }
            # Strangers reach this function, so a flaw in it must not give them a key or a role.
            # The partition keys are those of docs/internals/storage.md. `KEY/USE`, the last use of keys, stays writable.
            - Sid: NoKeysOrPolicy
              Effect: Deny
              Action: [dynamodb:PutItem, dynamodb:UpdateItem, dynamodb:DeleteItem]
              Resource: *tableArn
              Condition:
                ForAnyValue:StringLike:
                  dynamodb:LeadingKeys: [KEY, KEY/*/*, POL, POL/*, KEK, DEK/*, EVC/*]

  ChangesFunction:
    # checkov:skip=CKV_AWS_116:The stream has ChangesQueue. If an event of the schedule is lost, the next one does its work.
    # checkov:skip=CKV_AWS_117:The function calls nothing inside a VPC.
    # checkov:skip=CKV_AWS_173:The environment has no secret in clear.
    Type: AWS::Serverless::Function
    Condition: HasChanges
    Metadata:
      BuildMethod: rust-cargolambda
      BuildProperties:
        Binary: registrar-changes
    Properties:
      Description: Numbers changes, and delivers them to EventBridge and webhooks; changes no schema
      CodeUri: functions/changes
      # The last 50 seconds are for a receiver that is slow.
      Timeout: 120
      AutoPublishAliasAllProperties: true
      DeploymentPreference: { PassthroughCondition: true }
      ReservedConcurrentExecutions: !If [LimitsWriters, !Ref WriterConcurrency, !Ref AWS::NoValue]
      Tracing: !Select [0, [*tracing, !Ref ChangesDays, !Ref EventBus, !Ref WebhooksSecret]]
      LoggingConfig:
        LogGroup: !Ref ChangesLogs
      Environment:
        Variables:
          REGISTRAR_CHANGES_DAYS: !Ref ChangesDays
          REGISTRAR_EVENT_BUS: !Ref EventBus
          REGISTRAR_WEBHOOKS_ARN: !Ref WebhooksSecret
      Policies:
        - Version: "2012-10-17"
          Statement:
            - *readTable
            - *decrypt
            - *noAuditEvents
            # It calls other people's servers, so a flaw in it must not let them change a schema.
            - Sid: WriteFeed
              Effect: Allow
              Action: [dynamodb:PutItem, dynamodb:UpdateItem, dynamodb:DeleteItem]
              Resource: *tableArn
              Condition:
                ForAllValues:StringLike:
                  dynamodb:LeadingKeys: [FEED, LOG, OUT/*, CON/*, DEAD/*]
            - !If
              - HasExporters
              - Sid: WriteExporters
                Effect: Allow
                Action: [dynamodb:PutItem, dynamodb:DeleteItem]
                Resource: *tableArn
                Condition:
                  ForAllValues:StringLike:
                    dynamodb:LeadingKeys: [EXP, EXP/*]
              - !Ref AWS::NoValue
            - { Sid: CheckLayout, Effect: Allow, Action: "dynamodb:ConditionCheckItem", Resource: *tableArn }
            - Sid: ReadStream
              Effect: Allow
              Action: [dynamodb:DescribeStream, dynamodb:GetRecords, dynamodb:GetShardIterator, dynamodb:ListStreams]
              Resource: &stream !If [OwnsTable, !GetAtt GlobalTable.StreamArn, !Ref StreamArn]
            - { Sid: KeepFailedRecords, Effect: Allow, Action: "sqs:SendMessage", Resource: !GetAtt ChangesQueue.Arn }
            - !If
              - HasEventBus
              - Sid: PutEvents
                Effect: Allow
                # EventBridge accepts and drops events for a missing bus, so the function looks the bus up first.
                Action: [events:PutEvents, events:DescribeEventBus]
                Resource: !Sub arn:${AWS::Partition}:events:${AWS::Region}:${AWS::AccountId}:event-bus/${EventBus}
              - !Ref AWS::NoValue
            - !If
              - HasWebhooks
              - { Sid: ReadWebhooks, Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: !Ref WebhooksSecret }
              - !Ref AWS::NoValue

  # A record only says that the outbox has a change. The schedule finds those from before the first record, too.
  ChangesStream:
    Type: AWS::Lambda::EventSourceMapping
    Condition: HasChanges
    Properties:
      FunctionName: !Ref ChangesFunction.Alias
      EventSourceArn: *stream
      StartingPosition: LATEST
      BatchSize: 1000
      FilterCriteria: { Filters: [{ Pattern: '{"eventName":["INSERT"],"dynamodb":{"Keys":{"pk":{"S":[{"prefix":"OUT/"}]}}}}' }] }
      FunctionResponseTypes: [ReportBatchItemFailures]
      MaximumRetryAttempts: 5
      DestinationConfig: { OnFailure: { Destination: !GetAtt ChangesQueue.Arn } }

  ChangesQueue:
    # checkov:skip=CKV_AWS_27:SQS encrypts the queue with its own key, and a message has only positions in the stream.
    Type: AWS::SQS::Queue
    Condition: HasChanges
    Properties: { MessageRetentionPeriod: 1209600, SqsManagedSseEnabled: true }

  ChangesSchedule:
    Type: AWS::Events::Rule
    Condition: HasChanges
    Properties:
      ScheduleExpression: rate(1 minute)
      Targets: [{ Id: changes, Arn: !Ref ChangesFunction.Alias }]

  ChangesPermission:
    Type: AWS::Lambda::Permission
    Condition: HasChanges
    Properties:
      Action: lambda:InvokeFunction
      FunctionName: !Ref ChangesFunction.Alias
      Principal: events.amazonaws.com
      SourceArn: !GetAtt ChangesSchedule.Arn

  ChangesLogs:
    # checkov:skip=CKV_AWS_158:CloudWatch encrypts logs with its own key.
    Type: AWS::Logs::LogGroup
    Condition: HasChanges
    Properties: { RetentionInDays: !Ref LogRetentionDays }

  # A dead letter of a webhook fails no invocation.
  ChangesErrors:
    Type: AWS::Logs::MetricFilter
    Condition: WatchesChanges
    Properties:
      LogGroupName: !Ref ChangesLogs
      FilterPattern: '{ $.level = "ERROR" }'
      MetricTransformations: [{ MetricNamespace: registrar/changes, MetricName: !Ref AWS::StackName, MetricValue: "1" }]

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
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub "arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*"

  CodecPermission:
    Type: AWS::Lambda::Permission
    Condition: HasCodecs
    Properties:
      Action: lambda:InvokeFunction
      FunctionName: !Ref CodecFunction.Alias
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub "arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*"

  ReadPermission:
    Type: AWS::Lambda::Permission
    Properties:
      Action: lambda:InvokeFunction
      FunctionName: !Ref ReadFunction.Alias
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub "arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*"

  WritePermission:
    Type: AWS::Lambda::Permission
    Properties:
      Action: lambda:InvokeFunction
      FunctionName: !Ref WriteFunction.Alias
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub "arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/*"

  AuthorizerPermission:
    Type: AWS::Lambda::Permission
    Condition: ByOwnAuthorizer
    Properties:
      Action: lambda:InvokeFunction
      FunctionName: !Ref AuthorizerArn
      Principal: apigateway.amazonaws.com
      SourceArn: !Sub "arn:${AWS::Partition}:execute-api:${AWS::Region}:${AWS::AccountId}:${Api}/authorizers/*"

  # The read function cannot write the last use of a key or schema. It logs the use, and the write function gets that line.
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

  AuditSchedule:
    Type: AWS::Events::Rule
    Condition: CopiesAudit
    Properties:
      ScheduleExpression: rate(5 minutes)
      Targets: [{ Id: write, Arn: !Ref WriteFunction.Alias }]

  AuditPermission:
    Type: AWS::Lambda::Permission
    Condition: CopiesAudit
    Properties:
      Action: lambda:InvokeFunction
      FunctionName: !Ref WriteFunction.Alias
      Principal: events.amazonaws.com
      SourceArn: !GetAtt AuditSchedule.Arn

  ReadLogs:
    # checkov:skip=CKV_AWS_158:CloudWatch encrypts logs with its own key.
    Type: AWS::Logs::LogGroup
    Properties: { RetentionInDays: !Ref LogRetentionDays }

  WriteLogs:
    # checkov:skip=CKV_AWS_158:CloudWatch encrypts logs with its own key.
    Type: AWS::Logs::LogGroup
    Properties: { RetentionInDays: !Ref LogRetentionDays }

  AccessLogs:
    # checkov:skip=CKV_AWS_158:CloudWatch encrypts logs with its own key.
    Type: AWS::Logs::LogGroup
    Condition: LogsAccess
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
      Namespace: AWS/ApiGateway
      MetricName: 5XXError
      Dimensions:
        # By name: a reference to the API would close a circle through the aliases and their rollout.
        [{ Name: ApiName, Value: !Ref AWS::StackName }, { Name: Stage, Value: !Ref StageName }]
      Statistic: Average
      Period: 60

  LatencyAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      <<: *alarm
      AlarmDescription: At least 1 % of the responses take 3 seconds or more
      Threshold: 3000
      Namespace: AWS/ApiGateway
      MetricName: Latency
      Dimensions: &stage [{ Name: ApiName, Value: !Ref AWS::StackName }, { Name: Stage, Value: !Ref StageName }]
      ExtendedStatistic: p99
      Period: 60

  # A burst lasts seconds, so one minute raises this alarm. It ends no rollout, since the callers cause it.
  FunctionThrottleAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      <<: &burstAlarm
        ComparisonOperator: GreaterThanOrEqualToThreshold
        # Metrics may arrive minutes late.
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
          - HasCodecs
          - { Id: codecs, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
              Namespace: AWS/Lambda, MetricName: Throttles, Dimensions: [{ Name: FunctionName, Value: !Ref CodecFunction }] } } }
          - !Ref AWS::NoValue
        - !If
          - HasUi
          - { Id: pages, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
              Namespace: AWS/Lambda, MetricName: Throttles, Dimensions: [{ Name: FunctionName, Value: !Ref UiFunction }] } } }
          - !Ref AWS::NoValue

  GatewayThrottles:
    Type: AWS::Logs::MetricFilter
    Condition: WatchesAccessLog
    Properties:
      LogGroupName: !Ref AccessLogs
      FilterPattern: '{ $.status = "429" }'
      MetricTransformations: [{ MetricNamespace: registrar/throttled, MetricName: !Ref AWS::StackName, MetricValue: "1" }]

  # The gateway has no metric of 429, and 4XXError counts routine 404s. Without the access log, this counts the requests that reached
  # no function. The gateway's own 401s and 403s are among them, so a few raise no alarm.
  GatewayThrottleAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: HasAlarms
    Properties:
      <<: *burstAlarm
      AlarmDescription: !If
        - LogsAccess
        - API Gateway throttles requests (429)
        - API Gateway throttles requests (429), or refuses callers (401, 403), such as those outside the allowed networks
      Threshold: !If [LogsAccess, 1, 50]
      Metrics: !If
        - LogsAccess
        - - { Id: logged, MetricStat: { Period: 60, Stat: Sum, Metric: { Namespace: registrar/throttled, MetricName: !Ref AWS::StackName } } }
        - - { Id: result, Expression: "requests - FILL(relayed, 0)" }
          - { Id: requests, ReturnData: false, MetricStat: { Period: 60, Stat: SampleCount, Metric: {
              Namespace: AWS/ApiGateway, MetricName: Count, Dimensions: *stage } } }
          - { Id: relayed, ReturnData: false, MetricStat: { Period: 60, Stat: SampleCount, Metric: {
              Namespace: AWS/ApiGateway, MetricName: IntegrationLatency, Dimensions: *stage } } }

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
            Namespace: AWS/DynamoDB, MetricName: ReadThrottleEvents, Dimensions: [{ Name: TableName, Value: *table }] } } }
        - { Id: writes, ReturnData: false, MetricStat: { Period: 60, Stat: Sum, Metric: {
            Namespace: AWS/DynamoDB, MetricName: WriteThrottleEvents, Dimensions: [{ Name: TableName, Value: *table }] } } }

  # It ends no rollout, since a receiver that is down can raise it.
  ChangesAlarm:
    Type: AWS::CloudWatch::Alarm
    Condition: WatchesChanges
    Properties:
      AlarmDescription: Changes are not delivered, or the dead-letter queue has records
      ComparisonOperator: GreaterThanOrEqualToThreshold
      Threshold: 1
      EvaluationPeriods: 1
      TreatMissingData: notBreaching
      AlarmActions: [!Ref AlarmTopicArn]
      Metrics:
        - { Id: result, Expression: "SUM(METRICS())" }
        - { Id: failed, ReturnData: false, MetricStat: { Period: 300, Stat: Sum, Metric: {
            Namespace: AWS/Lambda, MetricName: Errors, Dimensions: [{ Name: FunctionName, Value: !Ref ChangesFunction }] } } }
        - { Id: queued, ReturnData: false, MetricStat: { Period: 300, Stat: Sum, Metric: { Namespace: AWS/SQS,
            MetricName: ApproximateNumberOfMessagesVisible, Dimensions: [{ Name: QueueName, Value: !GetAtt ChangesQueue.QueueName }] } } }
        - { Id: logged, ReturnData: false, MetricStat: { Period: 300, Stat: Sum, Metric: {
            Namespace: registrar/changes, MetricName: !Ref AWS::StackName } } }

Outputs:
  Url:
    Description: The value of schema.registry.url for clients
    Value: &url !If
      - IsPrivate
      - !Sub
        - https://${Api}-${Endpoint}.execute-api.${AWS::Region}.${AWS::URLSuffix}/${StageName}
        - Endpoint: !Select [0, !Split [",", !Ref VpcEndpointIds]]
      - !Sub https://${Api}.execute-api.${AWS::Region}.${AWS::URLSuffix}/${StageName}
  TableName:
    Description: The table, which is kept when the stack is deleted
    Value: *table
  FirstKeyCommand:
    Description: Run this next. It prints the first API key
    Value: !Join ["", ["registrar keys create --table ", *table, !Sub " --region ${AWS::Region} --principal admin --role administrator"]]
  DoctorCommand:
    Description: Then run this, with the key in REGISTRAR_API_KEY. It checks the deployment
    Value: !Join ["", ["registrar doctor ", *url, " --write"]]
  RedeployCommand:
    Description: Keep this. If you delete the stack, deploy it again with this command and your other parameters, or its schemas are not found
    Value: !Join
      - ""
      - - !Sub "sam deploy --stack-name ${AWS::StackName} --region ${AWS::Region} --parameter-overrides ExistingTable="
        - *table
        - !If [HasChanges, !Join ["", [" Changes=true StreamArn=", *stream]], ""]
  ApiId:
    Description: For infra/custom-domain.yaml
    Value: !Ref Api
  ReadFunctionName:
    Description: For infra/dashboard.yaml
    Value: !Ref ReadFunction
  WriteFunctionName:
    Description: For infra/dashboard.yaml
    Value: !Ref WriteFunction
  PagesUrl:
    Condition: HasUi
    Description: The address of the web UI
    Value: !If [HasUiUrl, !Ref UiUrl, !Join ["", [*url, /ui]]]
  UiKeyArn:
    Condition: HasUi
    Description: The secret that signs the sessions of the web UI
    Value: !Ref UiKey
