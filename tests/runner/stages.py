"""The table of stages. Of those that are ready, the first one starts: stages that mostly wait stand before those that compute."""
from shlex import quote

from places import SHARED, TARGET, VENV
from stage import LEFT_OUT, Stage

RUST = "python3 tests/runner/rust.py"
LINT = "python3 tests/runner/lint.py"
PYTEST = "python -m pytest -q -rfEs -p no:cacheprovider"
TEMPLATES = ["template.yaml", "infra/load-balancer.yaml", "infra/function-url.yaml"]
LIBRARIES = "--locked --quiet -p registrar-formats -p registrar-codecs"
HELM = "tests/integration/test_helm.py"
# What most stages need: the program, and tests/.venv, which is the first folder of their PATH.
PROGRAM = ["python", "programs"]
PROOFS = ["programs"]


def target(name: str) -> str:
    return quote(str(TARGET / name))


def venv(name: str, program: str = "python") -> str:
    return quote(str(VENV / name / "bin" / program))


def scripts(folder: str, names: str, python: str = "python") -> list[str]:
    return [f"{python} tests/{folder}/{name}.py" for name in names.split()]


def unless_set(name: str, value: str) -> str:
    return f'{name}="${{{name}:-{value}}}"'


def proof(package: str, filters: str = "") -> str:
    """One test after the other, so that the figures that they print do not mix."""
    return f"{RUST} run {package}/it --quiet --show-output --test-threads=1 {filters}"


def without_program() -> list[Stage]:
    """These run beside the first build."""
    return [
        Stage("fmt", ["cargo fmt --all --check", "cargo fmt --check --manifest-path tests/clients/rust/Cargo.toml"], tools=["rustfmt"],
              quick=True, core=True),
        Stage("python", ["python3 tests/runner/tools.py python"], downloads=True),
        Stage("repository-rules", ["python3 -m unittest discover --quiet -s tests/tidy", "python3 tests/tidy/tidy.py"],
              tools=["python-interpreter", "git-checkout"], downloads=True, quick=True, core=True),
        Stage("python-lint", [f"{LINT} python"], tools=["git-checkout", "python-lint"], needs=["python"], quick=True),
        Stage("python-pins", ["python tests/runner/pins.py"], tools=["python-lint"], needs=["python"], downloads=True),
        Stage("shellcheck", [f"{LINT} shell"], tools=["python-interpreter", "git-checkout", "shellcheck"], quick=True),
        Stage("eslint", [f"{LINT} javascript"], tools=["python-interpreter", "git-checkout", "node-lint"], quick=True),
        Stage("licences", ["cargo-deny --locked --log-level warn check --hide-inclusion-graph licenses bans sources"], needs=["python"],
              downloads=True),
        Stage("aws-templates", ["cfn-lint template.yaml infra/*.yaml infra/local/template.yaml"], sample=["python tests/deploy/run.py --first-variant"], needs=["python"],
              long=["python tests/deploy/run.py", *(f"sam validate --lint --region us-east-1 --template {name}" for name in TEMPLATES)], core=True),
        # A check that is skipped has its reason in the resource. A template that checkov cannot parse is a failure, too.
        Stage("checkov", long=[f"CKV_PARSE_ERROR_FAIL=true CKV_SKIP_PACKAGE_UPDATE_CHECK=true {venv('checkov', 'checkov')} --skip-download "
                               "--quiet --compact --framework cloudformation --file template.yaml infra/*.yaml"],
              tools=["python-checkov"], needs=["python"]),
        Stage("terraform", long=[f"PATH={target('terraform/bin')}:$PATH CHECKPOINT_DISABLE=1 python tests/install/terraform_applied.py "
                                 f"-plugin-dir={target('terraform/plugins')}"], tools=["terraform"], needs=["python"]),
        Stage("kubernetes", long=[f"{PYTEST} tests/kubernetes"], tools=["helm", "kubernetes"], needs=["python"]),
        Stage("workflows", ["CGO_ENABLED=0 go run github.com/rhysd/actionlint/cmd/actionlint@v1.7.12 .github/workflows/*.yml "
                            "infra/release/*.yml"], tools=["go"], downloads=True),
        # The libraries for others, without the features that the rest of the workspace gives their dependencies.
        Stage("libraries", [f"cargo check {LIBRARIES}", f"RUSTDOCFLAGS='-D warnings' cargo doc --no-deps {LIBRARIES}",
                            f"cd tests && python3 -m released.surface library {target('doc')}"], tools=["python-interpreter"], downloads=True),
        Stage("semver", long=[f"PATH={target('semver-checks/bin')}:$PATH python3 tests/released/semver.py {target('semver')}"],
              tools=["python-interpreter", "git-checkout", "cargo-semver-checks"], downloads=True),
        # What libFuzzer runs is not linked, which would take a C++ compiler.
        Stage("libfuzzer", [f"cargo metadata --locked --format-version 1 --manifest-path tests/fuzz/libfuzzer_{name}/Cargo.toml >/dev/null"
                            for name in ("formats", "server")],
              long=["cargo check --locked --quiet --bins --no-default-features --manifest-path tests/fuzz/libfuzzer_formats/Cargo.toml"],
              downloads=True),
    ]


def compilations() -> list[Stage]:
    """`cargo-run`, `programs`, `sam-build` and `doctests` share one build."""
    return [
        # As in the README, without the flags that select a package or a program.
        Stage("cargo-run", long=["cargo run -- serve --help | grep 'registrar serve'"], compiles=True),
        Stage("programs", [f"{RUST} build"], compiles=True),
        Stage("sam-build", tools=["linux"], needs=PROGRAM, compiles=True, core=True, steps=[
            f"SAM_BUILD_MODE=debug sam build --template template.yaml --build-dir {target('sam')} "
            "--parameter-overrides Architecture=x86_64"]),
        Stage("doctests", [f"{RUST} cargo test --doc --no-fail-fast"], needs=PROOFS, compiles=True, quick=True, core=True),
        # Lints are warnings in the workspace, so that a build never stops on one.
        Stage("clippy", [f"{RUST} cargo clippy --lib --bins --tests --examples -- -D warnings"], tools=["clippy"], compiles=True, quick=True),
        Stage("cargo-install", long=[f"{RUST} install"], needs=["programs"], compiles=True),
        # As a user builds it: optimized, with zig as the C compiler. It shares nothing with the other builds.
        Stage("arm64", compiles=True, tools=["arm64"], needs=PROGRAM, long=[
            f"env -u CARGO_LAMBDA_GLOBAL CARGO_TARGET_DIR={target('arm64')} sam build WriteFunction --build-dir {target('sam-arm64')} "
            f"&& python tests/lambda/arm64.py {target('sam-arm64/WriteFunction/bootstrap')}"]),
        Stage("serializers-example", compiles=True, needs=PROGRAM,
              long=[f"python tests/install/{name}_example.py {target('library-example')}" for name in ("library", "serializers")]),
    ]


def integration_part(name: str, letters: str) -> Stage:
    """In one stage, these tests would reach its time limit on a slow machine."""
    command = f"{PYTEST} tests/integration --ignore {HELM} --ignore-glob '*/integration/test_[!{letters}]*.py'"
    return Stage(name, sample=[f"{command} -m 'not long'"], long=[command], tools=["curl"], needs=PROGRAM,
                 note=f"It covers only the files test_[{letters}]*.py. For the whole folder, run `integration integration-2 integration-3 helm`.")


def with_program() -> list[Stage]:
    """These drive the program from outside."""
    messages = f"{PYTEST} tests/messages --ignore tests/messages/test_kcat.py"
    transfer = f"{PYTEST} -s tests/transfer"
    no_cases = f"echo {quote(f'left out: there is no {SHARED}/cases')}; exit {LEFT_OUT}"
    return [
        Stage("server-process", ["python tests/serve/durability/process.py"], needs=PROGRAM, core=True),
        integration_part("integration", letters="a-d"),
        integration_part("integration-2", letters="e-o"),
        integration_part("integration-3", letters="p-z"),
        Stage("encode-decode", sample=[messages], long=[f"REGISTRAR_LONG=1 {messages}"], needs=PROGRAM),
        Stage("protobuf-suite", long=[f"{PYTEST} -s tests/codecs/test_protobuf_suite.py"], tools=["node-codecs", "glibc"], needs=PROGRAM),
        Stage("avro-java", long=[f"{PYTEST} -s tests/codecs/test_avro_resolution.py"], tools=["java-avro-7.9.5"], needs=PROGRAM),
        Stage("buf", long=[f"{PYTEST} -s tests/buf"], tools=["node-buf"], needs=PROGRAM),
        Stage("kcat", [f"{PYTEST} tests/messages/test_kcat.py"], tools=["kcat"], needs=PROGRAM),
        Stage("access-control", scripts("serve/access", "tls credentials commands audit pages"), tools=["curl"], needs=PROGRAM),
        Stage("doc-examples", ["python tests/clients/readme.py", "python tests/docs/sessions.py", "python tests/docs/mentions.py",
                               f"{PYTEST} tests/docs/test_guides.py"],
              tools=["curl"], needs=PROGRAM),
        Stage("cli", scripts("cli", "connections schemas"), tools=["git"], needs=PROGRAM, core=True),
        Stage("test-runner", [f"{PYTEST} tests/runner"], tools=["git"], needs=PROGRAM),
        Stage("import-export", sample=[f"{unless_set('REGISTRAR_IMPORT_HISTORIES', '1')} {unless_set('REGISTRAR_IMPORT_SUBJECTS', '1200')} {transfer}"],
              long=[transfer], tools=["jq"], needs=PROGRAM),
        Stage("aws-restore", ["python tests/deploy/restore_drill.py"], needs=PROGRAM),
        Stage("aws-gateways", ["python tests/front/run.py"], needs=PROGRAM),
        Stage("bug-reports", [f"[ -d {quote(f'{SHARED}/cases')} ] || {{ {no_cases}; }}; python tests/conformance/shared_cases.py"],
              needs=PROGRAM, note="It needs unpublished data in the folder REGISTRAR_SHARED, and is left out without it."),
        Stage("metrics", [*scripts("metrics", "scrape traces census"), *scripts("metrics", "functions", venv("ministack"))],
              tools=["python-ministack"], needs=PROGRAM),
        Stage("prometheus", long=[f"{PYTEST} tests/metrics/test_prometheus.py"], tools=["prometheus"], needs=PROGRAM),
        Stage("openapi", long=["python tests/conformance/openapi.py"], needs=PROGRAM),
        Stage("python-clients", [*scripts("clients/python", "confluent community protobuf json_schema rules messages encryption"),
                          "python tests/clients/snippets.py python"], needs=PROGRAM, core=True),
        Stage("clickhouse", long=[f"CHDB_PYTHON={venv('clickhouse')} {PYTEST} tests/clients/tools/test_clickhouse.py"],
              tools=["python-clickhouse"], needs=PROGRAM),
        Stage("console-requests", [f"{PYTEST} tests/clients/tools/test_consoles.py"], needs=PROGRAM),
        Stage("node-clients", [*(f"python tests/clients/against_serve.py node tests/clients/node/{name}.js"
                         for name in ("kafkajs", "confluentinc", "rules")), "python tests/clients/snippets.py node"],
              tools=["node-clients"], needs=PROGRAM),
        Stage("go-clients", ["python tests/clients/closed/run.py go", "python tests/clients/snippets.py go",
                     f"python tests/clients/go/exporters/run.py {target('clients-go-exporters')}"], tools=["go-client"], needs=PROGRAM),
        Stage("java-client", [f"{PYTEST} tests/clients/java/test_client.py"], tools=["java-client", "java-avro-7.9.5"], needs=PROGRAM),
        Stage("java-serializers", long=[f"{PYTEST} tests/clients/java/test_serializers.py"],
              tools=["java-rules-7.7.0", "java-protobuf-5.5.3"], needs=PROGRAM),
        Stage("kafka-connect", long=[f"{PYTEST} tests/clients/java/test_connect.py"],
              tools=["java-broker", "java-connect", "java-rules-7.7.0", "postgresql", "kcat"], needs=PROGRAM),
        Stage("go-confluent", long=[f"{PYTEST} tests/clients/go-confluent"], tools=["go-confluent"], needs=PROGRAM),
        Stage("push-and-produce", [f"{PYTEST} tests/clients/git_loop -k python-"], needs=PROGRAM),
        Stage("push-and-produce-java-go", long=[f"{PYTEST} tests/clients/git_loop -k 'not python-'"], needs=PROGRAM,
              tools=["java-rules-7.7.0", "java-protobuf-5.5.3", "go-confluent"]),
        Stage("advice", [f"{PYTEST} tests/clients/advice -m 'not long'"], tools=["java-generator", "java-avro-7.9.5"], needs=PROGRAM),
        Stage("advice-full", long=[f"REGISTRAR_LONG=1 {PYTEST} tests/clients/advice -m long"], needs=PROGRAM,
              tools=["java-generator", "java-avro-7.9.5", "java-rules-7.7.0"]),
        Stage("client-retries", long=[f"{PYTEST} tests/clients/retries"], needs=PROGRAM,
              tools=["java-client", "java-avro-7.9.5", "java-rules-7.7.0", "node-clients", "go-client", "go-confluent"]),
        Stage("kafka", long=[f"{PYTEST} tests/clients/java/test_broker.py"], tools=["java-broker", "java-flink", "kcat"], needs=PROGRAM),
        Stage("rust-client", tools=["rust-client"], needs=PROGRAM, long=[
            "python tests/clients/snippets.py rust", "python tests/clients/closed/run.py rust",
            f"python tests/clients/against_serve.py {target('clients-rust/debug/registrar-client-tests')}"]),
        Stage("client-authentication", ["python tests/clients/closed/oidc.py",
                         "python tests/clients/closed/run.py confluent-kafka confluentinc kafkajs curl"],
              tools=["node-clients", "curl"], needs=PROGRAM),
        Stage("token-shapes", [f"{PYTEST} tests/sso/test_token_shapes.py"], needs=PROGRAM),
        Stage("keycloak", long=[f"{PYTEST} tests/sso/test_keycloak.py"], tools=["java-keycloak", "nginx"], needs=PROGRAM),
        Stage("crash-recovery", sample=["python tests/serve/durability/kill9.py 10"], long=["python tests/serve/durability/kill9.py"],
              needs=PROGRAM, core=True),
        Stage("data-folders", ["python tests/serve/durability/folders.py"], needs=PROGRAM, core=True),
        Stage("full-disk", ["python tests/serve/durability/disk.py"], needs=PROGRAM),
        Stage("long-histories", long=["python tests/bench/long_history.py"], needs=PROGRAM),
        Stage("instruction-counts", long=["python tests/bench/instructions.py"], tools=["valgrind"], needs=[*PROGRAM, "cargo-install"]),
        Stage("release-packages", long=[f"python tests/install/run.py {venv('install', '')}"], tools=["python-install"], needs=PROGRAM),
        Stage("helm", [f"{PYTEST} {HELM}"], tools=["helm", "python-install"], needs=PROGRAM),
        Stage("container-image", ["python tests/install/image.py"], needs=PROGRAM),
        Stage("lambda-functions", ["python tests/lambda/watch.py"], needs=[*PROGRAM, "sam-build"], core=True),
        Stage("gateway-clients", [f"{PYTEST} tests/clients/gateway -m 'not long'"], tools=["python-ministack", "go-confluent"],
              needs=[*PROGRAM, "sam-build"]),
        Stage("gateway-other-clients", long=[f"REGISTRAR_LONG=1 {PYTEST} tests/clients/gateway -m long"], needs=[*PROGRAM, "sam-build"],
              tools=["python-ministack", "curl", "node-clients", "go-client", "java-client", "java-avro-7.9.5", "java-rules-7.7.0",
                     "rust-client"]),
        Stage("aws-emulator", sample=[f"{PYTEST} tests/emulator -m 'not long'"], long=[f"{PYTEST} tests/emulator"],
              tools=["python-ministack", "python-awscli"], needs=[*PROGRAM, "sam-build"]),
        Stage("hostile-input", sample=["python tests/serve/hostile/run.py --untimed 'wrong types' numbers paths framing"],
              long=["python tests/serve/hostile/run.py"], needs=PROGRAM, timed=True),
        Stage("browser", ["python tests/browser/run.py tour mouse defences"], tools=["chromium", "node-browser", "curl"], needs=PROGRAM,
              long=["python tests/browser/run.py events hostile keyboard scriptless issuer", "python tests/browser/run.py large"], timed=True),
    ]


def test_programs() -> list[Stage]:
    """These run the tests that are written in Rust."""
    ministack = venv("ministack")
    return [
        Stage("rust-serializers", [f"{PYTEST} tests/clients/serializers"], tools=["java-avro-7.9.5"], needs=PROGRAM),
        Stage("unit", [f"{RUST} unit"], needs=PROOFS, quick=True, core=True),
        Stage("dynamodb-emulator", [*scripts("conformance/ministack", "races large start kills", ministack),
                            f"{ministack} tests/lambda/functions.py"],
              sample=[f"{ministack} tests/conformance/ministack/run.py --sample"], tools=["linux", "python-ministack"], needs=PROGRAM,
              long=scripts("conformance/ministack", "run access_matrix", ministack), core=True),
        Stage("conformance", [proof("registrar", "--skip transcripts::")], needs=PROOFS, quick=True, core=True),
        Stage("confluent-replay", [proof("registrar", "transcripts::")], needs=PROOFS, core=True),
        Stage("contention", [proof("registrar-crowd", '${REGISTRAR_CROWD:+"$REGISTRAR_CROWD"}')], needs=PROOFS, core=True,
              long=[f"REGISTRAR_CROWD_{size} {proof('registrar-crowd', 'a_fleet')}" for size in ("START_SECONDS=60", "FLEETS=10")]),
        # Prints the tables of docs/reference/cost.md, and fails if that page has others.
        Stage("cost", [f"{RUST} run registrar-faults/units | python3 tests/bench/cost.py"], tools=["python-interpreter"], needs=PROOFS,
              sample=[f"REGISTRAR_LONG=1 {proof('registrar-faults', 'access_budget::')}"]),
        Stage("fuzz", [proof("registrar-fuzzing")], needs=PROOFS, core=True),
        # At full size these compute for up to an hour each, and must also end on a machine that is half as fast and runs other stages.
        Stage("races", [proof("registrar-races")], needs=PROOFS, core=True, limit_factor=3),
        Stage("fault-injection", [proof("registrar-faults")], needs=PROOFS, core=True, limit_factor=3),
    ]


STAGES = [*without_program(), *compilations(), *with_program(), *test_programs()]
