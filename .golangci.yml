# `make verify-rules` plants violations of the import and purity rules, and checks that the linter finds them.
version: "2"

run:
  timeout: 20m
  build-tags: [api, browser, broker, e2e]

linters:
  default: none
  enable: [cyclop, depguard, errcheck, errorlint, forbidigo, funlen, govet, ineffassign, misspell, nolintlint, revive, staticcheck, unused]
  settings:
    cyclop: {max-complexity: 15}
    funlen: {lines: 80, statements: -1, ignore-comments: true}
    errcheck:
      exclude-functions: [fmt.Fprint, fmt.Fprintf, fmt.Fprintln, (io.Closer).Close, (net.Listener).Close]
    misspell: {ignore-rules: [lenght]} # Tests use this misspelt policy key.
    nolintlint: {require-explanation: true, require-specific: true}
    revive:
      rules: [name: exported, name: package-comments, name: receiver-naming, name: error-naming, name: errorf,
        name: context-as-argument, name: dot-imports, name: blank-imports, name: indent-error-flow, name: superfluous-else]
    staticcheck:
      # revive checks the comments, wire types keep their names, and an error can begin with a Kind.
      checks: [all, -ST1000, -ST1003, -ST1005, -ST1020, -ST1021, -ST1022, -ST1023, -QF*]

    forbidigo:
      analyze-types: true
      forbid:
      - pattern: ^time\.(Now|Sleep|After|AfterFunc|Since|Until|Tick|NewTimer|NewTicker)$
        msg: "pure packages have no clock: take the time as an argument"
      - pattern: ^fmt\.Print(f|ln)?$
        msg: "only commands print: return the text"
      - pattern: ^(client\.)?\w+\.(Create|Update|Patch|Apply|Delete|DeleteAllOf|CreateOrUpdate|CreateOrPatch)$
        pkg: ^sigs\.k8s\.io/controller-runtime/pkg/(client|controller/controllerutil)$
        msg: only apply writes to Kubernetes

    # An import has to pass every rule that lists its file. A package is a prefix, unless it ends in $.
    depguard:
      rules:
        # Each area imports only those below it. The first rules list what is below, and the others what is above.
        area-base: &area
          list-mode: lax
          deny: [pkg: &internal github.com/warren-mq/warren/internal]
          files: ["**/internal/base/**", "!$test"]
          allow: [&base github.com/warren-mq/warren/internal/base]
        area-rabbitmq:
          <<: *area
          deny: [pkg: *internal, pkg: k8s.io, pkg: sigs.k8s.io]
          files: ["**/internal/rabbitmq/**", "!$test"]
          allow: [*base, &rabbitmq github.com/warren-mq/warren/internal/rabbitmq]
        area-kube:
          <<: *area
          files: ["**/internal/kube/**", "!$test"]
          allow: [*base, &kube github.com/warren-mq/warren/internal/kube]
        area-policy:
          <<: *area
          files: ["**/internal/policy/**", "!$test"]
          allow: [*base, *rabbitmq, *kube, &policy github.com/warren-mq/warren/internal/policy]
        area-cluster:
          <<: *area
          files: ["${base-path}/internal/cluster/**", "!$test"]
          allow: [*base, *rabbitmq, *kube, *policy, &cluster github.com/warren-mq/warren/internal/cluster]
        area-move:
          <<: *area
          files: ["**/internal/move/**", "!$test"]
          allow: [*base, *rabbitmq, *kube, *policy, *cluster, github.com/warren-mq/warren/internal/move]
        below-advise-and-bench:
          files: ["**/internal/{backup,users,reconciler}/**", "!$test"]
          deny: [pkg: github.com/warren-mq/warren/internal/advise, pkg: github.com/warren-mq/warren/internal/bench]
        below-plugin-and-convert:
          files: [&internals "${base-path}/internal/**", &controllers "${base-path}/controllers/**", "!**/internal/{cli,plugin}/**", "!$test"]
          deny: [pkg: github.com/warren-mq/warren/internal/plugin, pkg: github.com/warren-mq/warren/internal/convert]
        only-cli-imports-controllers-and-adapters:
          list-mode: lax
          files: [*internals, *controllers, "!**/{cli,brokertest,advisetest,benchworker}/*.go", "!$test"]
          allow: [github.com/warren-mq/warren/controllers/internal]
          deny:
          - pkg: github.com/warren-mq/warren/controllers
          - pkg: github.com/warren-mq/warren/internal/bench/benchworker
          - pkg: github.com/warren-mq/warren/internal/bench/load
          - pkg: github.com/warren-mq/warren/internal/bench/notify
          - pkg: github.com/warren-mq/warren/internal/bench/store

        pure:
          files:
          - "${base-path}/internal/{policy,cluster,move,backup,users,advise,bench,rabbitmq,plugin/page}/**"
          - "**/internal/{kube/object,kube/status,kube/target,base/numbers,base/schedule}/**"
          - "${base-path}/controllers/*/*status.go"
          - "**/client/{envelope,internal/adapt,internal/ring}/**"
          - "!**/{broker,brokertest,management,statustest,advisetest,advise/run,sample,bench/load,benchworker,store,notify}/*.go"
          - "!$test"
          deny: [pkg: context, pkg: os, pkg: syscall, pkg: log, pkg: net$, pkg: net/http, pkg: math/rand, pkg: crypto/rand,
            pkg: sync/atomic, pkg: k8s.io/client-go, pkg: sigs.k8s.io/controller-runtime, pkg: github.com/rabbitmq,
            pkg: github.com/prometheus, pkg: github.com/warren-mq/warren/internal/reconciler,
            pkg: &apply github.com/warren-mq/warren/internal/kube/apply]
        observe-only-reads:
          files: ["**/internal/reconciler/observe/**", "!$test"]
          deny: [pkg: *apply]
        no-direct-io:
          files: [*controllers, "**/internal/reconciler/**", "**/rabbitmq/broker/*.go", "!**/observe/logs.go", "!$test"]
          deny: [pkg: os, pkg: net/http, pkg: k8s.io/client-go/kubernetes$, pkg: k8s.io/client-go/dynamic]
        cli-chooses-the-broker-client:
          files: [*internals, *controllers, "!**/{cli,brokertest,advisetest}/*.go", "!$test"]
          deny: [pkg: github.com/warren-mq/warren/internal/rabbitmq/broker/management]
        only-management-uses-rabbit-hole:
          files: ["!**/broker/management/**", "!$test"]
          deny: [pkg: github.com/michaelklishin/rabbit-hole]
        fakes-are-for-tests:
          files: ["!${base-path}/test/**", "!$test"]
          deny: [pkg: github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest, pkg: github.com/warren-mq/warren/client/clienttest]

        # The public packages stay small for those who import them.
        api:
          files: ["${base-path}/api/**", "!$test"]
          allow: [fmt, slices, strings, time, k8s.io/apimachinery/pkg, k8s.io/api/core/v1]
        client:
          files: ["${base-path}/client/**", "!**/client/warren*/**", "!$test"]
          allow: [$gostd, github.com/warren-mq/warren/client, github.com/rabbitmq, github.com/klauspost, github.com/fsnotify, golang.org/x]

  exclusions:
    generated: strict
    rules:
    - text: pure packages have no clock
      path-except: ^(internal/(policy|cluster|move|backup|users|advise|bench|rabbitmq|plugin/page|kube/(object|status|target)|base/(numbers|schedule))|client/(envelope|internal/(adapt|ring)))/|^controllers/[^/]+/[^/]*status\.go$
    - {text: pure packages have no clock, path: /(broker|advisetest|advise/run|sample|bench/load|benchworker|store|notify)/}
    - {text: only commands print, path: ^(hack|test|internal/cli)/}
    - {text: only apply writes, path: ^(hack|test|internal/kube/apply)/}
    - {linters: [forbidigo, funlen, cyclop, errorlint], path: _test\.go$}
    - {text: Close. is not checked, path: ^test/|_test\.go$}
    - {text: ^Error return value is not checked$, path: _test\.go$}
    - {text: "^exported:", path: ^(hack|test)/|_test\.go$}

formatters:
  enable: [gofmt]
