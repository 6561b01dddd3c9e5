# The house rules. The arrows between packages are held by depguard, purity by depguard and forbidigo;
# `make verify-rules` plants a violation of each and sees that it is found.
version: "2"

run:
  timeout: 20m
  build-tags: [api, browser, broker, e2e]

linters:
  default: none
  enable:
    - cyclop
    - depguard
    - errcheck
    - errorlint
    - forbidigo
    - funlen
    - govet
    - ineffassign
    - misspell
    - nolintlint
    - revive
    - staticcheck
    - unused
  settings:
    cyclop:
      max-complexity: 15
    funlen:
      lines: 80
      statements: -1
      ignore-comments: true
    errcheck:
      exclude-functions:
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (io.Closer).Close # what was read is read
        - (net.Listener).Close
    misspell:
      ignore-rules: [lenght] # a misspelt policy key in tests
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      rules:
        - name: exported
        - name: package-comments
        - name: receiver-naming
        - name: error-naming
        - name: errorf
        - name: context-as-argument
        - name: dot-imports
        - name: blank-imports
        - name: indent-error-flow
        - name: superfluous-else
    staticcheck:
      checks:
        - all
        - -ST1000 # revive says it for packages
        - -ST1003 # names of generated and wire types
        - -ST1005 # errors begin with a Kind's name, which is a proper noun
        - -ST1020 # revive says it for exported names
        - -ST1021
        - -ST1022
        - -ST1023 # a type that is written out may help
        - -QF* # suggestions, not findings

    forbidigo:
      analyze-types: true
      forbid:
        # Time is an argument of the pure packages, and nothing waits there.
        - pattern: ^time\.(Now|Sleep|After|AfterFunc|Since|Until|Tick|NewTimer|NewTicker)$
          pkg: ^time$
          msg: "pure packages have no clock: take the time as an argument"
        - pattern: ^fmt\.(Print|Printf|Println)$
          pkg: ^fmt$
          msg: "only commands print: return the text"
        # internal/kube/apply is the only writer to Kubernetes.
        - pattern: ^(client\.)?\w+\.(Create|Update|Patch|Apply|Delete|DeleteAllOf)$
          pkg: ^sigs\.k8s\.io/controller-runtime/pkg/client$
          msg: "only internal/kube/apply writes to Kubernetes"
        - pattern: ^controllerutil\.(CreateOrUpdate|CreateOrPatch)$
          pkg: ^sigs\.k8s\.io/controller-runtime/pkg/controller/controllerutil$
          msg: "only internal/kube/apply writes to Kubernetes"

    depguard:
      # An import must pass every rule whose files it is in. A name that ends in $ stands for that package alone, any
      # other for all that begin with it.
      rules:
        # api knows Kubernetes' own types and nothing of Warren.
        api:
          files: ["${base-path}/api/**", "!$test"]
          allow: [fmt, strings, time, k8s.io/apimachinery/pkg, k8s.io/api/core/v1]

        # broker is a leaf: domain words, from the standard library alone.
        broker:
          files: ["${base-path}/internal/rabbitmq/broker/*.go", "!$test"]
          allow:
            [bytes, cmp, context, embed$, encoding, errors, fmt, io$, iter, maps, math, net/url, regexp, slices, sort, strconv,
             strings, sync$, time, unicode]
          deny:
            - {pkg: math/rand, desc: "chance is an argument here"}
        management:
          list-mode: lax
          files: ["${base-path}/internal/rabbitmq/broker/management/**", "!$test"]
          allow: [github.com/warren-mq/warren/internal/rabbitmq/broker$, github.com/warren-mq/warren/internal/base/writelog]
          deny:
            - {pkg: github.com/warren-mq/warren, desc: "the adapter knows broker and nothing else of Warren but the write log"}
            - {pkg: k8s.io, desc: "the adapter knows nothing of Kubernetes"}
            - {pkg: sigs.k8s.io, desc: "the adapter knows nothing of Kubernetes"}

        # Pure packages: what goes in is an argument, what comes out is a value.
        pure:
          files:
            - "${base-path}/internal/cluster/tuning/**"
            - "${base-path}/internal/cluster/desired/**"
            - "${base-path}/internal/cluster/gate/**"
            - "${base-path}/internal/cluster/adoption/**"
            - "${base-path}/internal/backup/**"
            - "${base-path}/internal/base/schedule/**"
            - "${base-path}/internal/base/numbers/**"
            - "${base-path}/internal/policy/**"
            - "${base-path}/internal/rabbitmq/topology/**"
            - "${base-path}/internal/kube/target/**"
            - "${base-path}/internal/rabbitmq/limits/**"
            - "${base-path}/internal/users/**"
            - "${base-path}/internal/rabbitmq/definitions/**"
            - "${base-path}/internal/move/split/**"
            - "!${base-path}/internal/move/split/report/**"
            - "${base-path}/internal/move/migration/**"
            - "${base-path}/internal/move/link/**"
            - "${base-path}/internal/move/routes/**"
            - "${base-path}/internal/bench/plan/**"
            - "${base-path}/internal/bench/job/**"
            - "${base-path}/internal/kube/object/**"
            - "${base-path}/internal/kube/status/**"
            - "!${base-path}/internal/kube/status/statustest/**"
            - "${base-path}/controllers/*/*status.go"
            - "${base-path}/internal/plugin/page/**"
            - "!$test"
          allow:
            [bytes, cmp, compress/gzip, crypto/hmac, crypto/md5, crypto/sha256, crypto/sha512, crypto/tls$, crypto/x509$, encoding, errors, fmt, hash, io$, iter,
             maps, math, net/netip, net/url, path$, regexp, slices, sort, strconv, strings, text, time, unicode, k8s.io/api,
             k8s.io/apimachinery/pkg, k8s.io/component-helpers/scheduling, github.com/robfig/cron/v3,
             github.com/warren-mq/warren/api, github.com/warren-mq/warren/internal/rabbitmq/broker$,
             github.com/warren-mq/warren/internal/cluster/tuning, github.com/warren-mq/warren/internal/cluster/desired,
             github.com/warren-mq/warren/internal/cluster/nodeops, github.com/warren-mq/warren/internal/cluster/adoption,
             github.com/kubernetes-csi/external-snapshotter/client/v8/apis,
             github.com/warren-mq/warren/internal/cluster/gate, github.com/warren-mq/warren/internal/policy, github.com/warren-mq/warren/internal/users,
             github.com/warren-mq/warren/internal/rabbitmq/topology, github.com/warren-mq/warren/internal/kube/target, github.com/warren-mq/warren/internal/rabbitmq/limits,
             github.com/warren-mq/warren/internal/base/schedule, github.com/warren-mq/warren/internal/base/numbers, github.com/warren-mq/warren/internal/rabbitmq/definitions,
             github.com/warren-mq/warren/internal/move/split, github.com/warren-mq/warren/internal/move/migration,
             github.com/warren-mq/warren/internal/move/link, github.com/warren-mq/warren/internal/move/routes,
             github.com/warren-mq/warren/internal/bench, github.com/warren-mq/warren/internal/kube/status$, github.com/warren-mq/warren/internal/kube/object,
             github.com/warren-mq/warren/internal/base/textfile, github.com/warren-mq/warren/internal/base/printable]
          deny:
            - {pkg: math/rand, desc: "chance is an argument here"}
        # bench is as pure, and reads and writes formats that have libraries of their own.
        pure-bench:
          files:
            - "${base-path}/internal/bench/**"
            - "!${base-path}/internal/bench/plan/**"
            - "!${base-path}/internal/bench/job/**"
            - "!${base-path}/internal/bench/load/**"
            - "!${base-path}/internal/bench/benchworker/**"
            - "!${base-path}/internal/bench/store/**"
            - "!${base-path}/internal/bench/notify/**"
            - "!$test"
          allow:
            [bytes, cmp, compress/zlib, embed, encoding, errors, fmt, html/template, io$, iter, maps, math, reflect, regexp,
             slices, sort, strconv, strings, time, unicode, github.com/HdrHistogram/hdrhistogram-go,
             sigs.k8s.io/yaml, github.com/warren-mq/warren/internal/rabbitmq/broker$,
             github.com/warren-mq/warren/internal/bench, github.com/warren-mq/warren/internal/base/numbers, github.com/warren-mq/warren/internal/base/textfile]
          deny:
            - {pkg: math/rand, desc: "chance is an argument here"}
        # The rules and reports of advise are as pure, and write manifests and a page.
        pure-advise:
          files: ["${base-path}/internal/advise/*.go", "${base-path}/internal/advise/report/**", "!$test"]
          allow:
            [bytes, cmp, crypto/sha256, embed, encoding, fmt, html/template, maps, math$, regexp, slices, strconv, strings, time, unicode,
             k8s.io/apimachinery/pkg, sigs.k8s.io/yaml, github.com/warren-mq/warren/api, github.com/warren-mq/warren/internal/advise$,
             github.com/warren-mq/warren/internal/rabbitmq/broker$, github.com/warren-mq/warren/internal/base/numbers, github.com/warren-mq/warren/internal/policy$,
             github.com/warren-mq/warren/internal/rabbitmq/topology]
        # nodeops is as pure, and fills in its embedded scripts.
        pure-nodeops:
          files: ["${base-path}/internal/cluster/nodeops/**", "!$test"]
          allow: [embed, fmt, hash, slices, strconv, strings, time, unicode]
        # The report of a plan is as pure, and draws a page.
        pure-split-report:
          files: ["${base-path}/internal/move/split/report/**", "!$test"]
          allow:
            [bytes, cmp, embed, fmt, html/template, io$, math, slices, strconv, strings, text/tabwriter, time, github.com/warren-mq/warren/internal/move/split$,
             github.com/warren-mq/warren/internal/base/numbers, github.com/warren-mq/warren/internal/base/printable]
          deny:
            - {pkg: math/rand, desc: "chance is an argument here"}
        # They import one another downwards only: object and status, tuning and definitions, then desired and policy and gate, then split
        # and migration and bench.
        object-status-writelog:
          list-mode: lax
          files: ["${base-path}/internal/kube/object/**", "${base-path}/internal/kube/status/**", "${base-path}/internal/base/writelog/**", "!$test"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal, desc: "object, status and writelog import no other internal package"}
        migration:
          list-mode: lax
          files: ["${base-path}/internal/move/migration/**", "!$test"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/cluster/desired, desc: "migration takes plans and labels from object"}
        relay:
          list-mode: lax
          files: ["${base-path}/internal/move/split/relay/**", "${base-path}/internal/move/link/**", "${base-path}/internal/move/routes/**", "!$test"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/move/migration, desc: "what relays and migrations share is in link and routes"}
        tuning-stands-alone:
          list-mode: lax
          files: ["${base-path}/internal/cluster/tuning/**", "!$test"]
          allow: [github.com/warren-mq/warren/internal/rabbitmq/broker]
          deny:
            - {pkg: github.com/warren-mq/warren/internal, desc: "tuning is the lowest of the pure packages"}
        shared-model:
          list-mode: lax
          files: ["${base-path}/internal/rabbitmq/topology/**", "${base-path}/internal/kube/target/**", "${base-path}/internal/rabbitmq/limits/**", "!$test"]
          allow: [github.com/warren-mq/warren/internal/rabbitmq/broker$, github.com/warren-mq/warren/internal/kube/status$]
          deny:
            - {pkg: github.com/warren-mq/warren/internal, desc: "the shared model knows no feature"}
        reconciler:
          list-mode: lax
          files: ["${base-path}/internal/reconciler/**", "!$test"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/backup, desc: "reconciler stands below the features"}
            - {pkg: github.com/warren-mq/warren/internal/move/split, desc: "reconciler stands below the features"}
            - {pkg: github.com/warren-mq/warren/internal/move/migration, desc: "reconciler stands below the features"}
            - {pkg: github.com/warren-mq/warren/internal/policy, desc: "reconciler stands below the features"}
            - {pkg: github.com/warren-mq/warren/internal/users, desc: "reconciler stands below the features"}
            - {pkg: github.com/warren-mq/warren/controllers/internal/importer, desc: "reconciler stands below the features"}
        definitions-stands-alone:
          list-mode: lax
          files: ["${base-path}/internal/rabbitmq/definitions/**", "!$test"]
          allow: [github.com/warren-mq/warren/internal/rabbitmq/broker, github.com/warren-mq/warren/internal/base/textfile]
          deny:
            - {pkg: github.com/warren-mq/warren/internal, desc: "definitions knows broker and nothing else of Warren"}
            - {pkg: k8s.io, desc: "definitions knows nothing of Kubernetes"}
        desired-policy-gate:
          list-mode: lax
          files:
            - "${base-path}/internal/cluster/desired/**"
            - "${base-path}/internal/policy/**"
            - "!${base-path}/internal/policy/rollout/**"
            - "${base-path}/internal/cluster/gate/**"
            - "!$test"
          allow:
            [github.com/warren-mq/warren/internal/rabbitmq/broker, github.com/warren-mq/warren/internal/rabbitmq/definitions,
             github.com/warren-mq/warren/internal/base/schedule, github.com/warren-mq/warren/internal/cluster/tuning,
             github.com/warren-mq/warren/internal/cluster/nodeops, github.com/warren-mq/warren/internal/rabbitmq/topology, github.com/warren-mq/warren/internal/kube/target,
             github.com/warren-mq/warren/internal/kube/object, github.com/warren-mq/warren/internal/kube/status]
          deny:
            - {pkg: github.com/warren-mq/warren/internal, desc: "desired, policy and gate import only tuning, schedule, definitions, nodeops, topology, target, object and status of the pure packages"}
        only-desired-uses-nodeops:
          list-mode: lax
          files: ["$all", "!$test", "!${base-path}/internal/cluster/desired/**", "!${base-path}/test/**"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/cluster/nodeops, desc: "only desired puts node scripts into pods and Jobs"}
        policy-rollout:
          list-mode: lax
          files: ["${base-path}/internal/policy/rollout/**", "!$test"]
          allow:
            [github.com/warren-mq/warren/internal/rabbitmq/broker, github.com/warren-mq/warren/internal/policy, github.com/warren-mq/warren/internal/kube/status,
             github.com/warren-mq/warren/internal/rabbitmq/topology]
          deny:
            - {pkg: github.com/warren-mq/warren/internal, desc: "rollout knows policy, topology, status and broker"}
        split-migration-bench:
          list-mode: lax
          files:
            - "${base-path}/internal/move/split/**"
            - "!${base-path}/internal/move/split/execution/**"
            - "!${base-path}/internal/move/split/relay/**"
            - "!${base-path}/internal/move/split/report/**"
            - "!${base-path}/internal/move/split/splittest/**"
            - "!${base-path}/internal/move/split/suggest/**"
            - "${base-path}/internal/move/migration/**"
            - "${base-path}/internal/bench/*.go"
            - "!$test"
          allow:
            - github.com/warren-mq/warren/internal/rabbitmq/broker
            - github.com/warren-mq/warren/internal/rabbitmq/definitions
            - github.com/warren-mq/warren/internal/cluster/tuning
            - github.com/warren-mq/warren/internal/cluster/desired
            - github.com/warren-mq/warren/internal/policy
            - github.com/warren-mq/warren/internal/rabbitmq/topology
            - github.com/warren-mq/warren/internal/kube/target
            - github.com/warren-mq/warren/internal/rabbitmq/limits
            - github.com/warren-mq/warren/internal/cluster/gate
            - github.com/warren-mq/warren/internal/move/link
            - github.com/warren-mq/warren/internal/move/routes
            - github.com/warren-mq/warren/internal/base/schedule
            - github.com/warren-mq/warren/internal/kube/object
            - github.com/warren-mq/warren/internal/base/textfile
            - github.com/warren-mq/warren/internal/kube/status
          deny:
            - {pkg: github.com/warren-mq/warren/internal, desc: "split, migration and bench do not know one another"}

        bench-adapters:
          list-mode: lax
          files: ["${base-path}/internal/**", "${base-path}/controllers/**", "!${base-path}/internal/cli/**", "!$test",
                  "!${base-path}/internal/bench/load/**", "!${base-path}/internal/bench/benchworker/**"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/bench/load, desc: "only cli and the benchmark pod use the adapters of bench"}
            - {pkg: github.com/warren-mq/warren/internal/bench/benchworker, desc: "only cli and the benchmark pod use the adapters of bench"}
            - {pkg: github.com/warren-mq/warren/internal/bench/store, desc: "only cli and the benchmark pod use the adapters of bench"}
            - {pkg: github.com/warren-mq/warren/internal/bench/notify, desc: "only cli and the benchmark pod use the adapters of bench"}
        # load puts load on brokers and judges nothing; the client library is one of the things that it measures; it knows nothing of Kubernetes.
        load:
          list-mode: lax
          files: ["${base-path}/internal/bench/load/**", "!$test"]
          allow:
            [github.com/warren-mq/warren/internal/bench$, github.com/warren-mq/warren/internal/rabbitmq/broker$,
             github.com/warren-mq/warren/client$]
          deny:
            - {pkg: github.com/warren-mq/warren, desc: "load knows bench and broker and the client library, and nothing else of Warren"}
            - {pkg: net/http, desc: "brokers are spoken to through package broker"}
            - {pkg: k8s.io, desc: "load knows nothing of Kubernetes"}
            - {pkg: sigs.k8s.io, desc: "load knows nothing of Kubernetes"}

        # Readers and the writer do not know each other, nor how a broker is spoken to.
        observe:
          list-mode: lax
          files: ["${base-path}/internal/reconciler/observe/**", "!$test"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/kube/apply, desc: "observe only reads"}
            - {pkg: github.com/warren-mq/warren/internal/kube/status, desc: "observe has shared reads only: those of a Kind are in its controller"}
            - {pkg: github.com/warren-mq/warren/internal/cluster/gate, desc: "observe has shared reads only: those of a Kind are in its controller"}
            - {pkg: github.com/warren-mq/warren/internal/move/migration, desc: "observe has shared reads only: those of a Kind are in its controller"}
            - {pkg: github.com/warren-mq/warren/internal/move/split, desc: "observe has shared reads only: those of a Kind are in its controller"}
            - {pkg: github.com/warren-mq/warren/internal/bench, desc: "observe has shared reads only: those of a Kind are in its controller"}
            - {pkg: github.com/warren-mq/warren/internal/reconciler, desc: "observe has shared reads only: those of a Kind are in its controller"}
            - {pkg: github.com/warren-mq/warren/internal/rabbitmq/broker/, desc: "observe takes a broker.Connector"}
            - {pkg: github.com/warren-mq/warren/controllers, desc: "arrows point downwards"}
            - {pkg: net/http, desc: "brokers are spoken to through package broker"}
        apply:
          list-mode: lax
          files: ["${base-path}/internal/kube/apply/**", "!$test"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/cluster/desired, desc: "apply takes plans and edits from object"}
            - {pkg: github.com/warren-mq/warren/internal/rabbitmq/broker, desc: "apply writes to Kubernetes only"}
            - {pkg: github.com/warren-mq/warren/internal/reconciler/observe, desc: "apply only writes"}
            - {pkg: github.com/warren-mq/warren/controllers, desc: "arrows point downwards"}
        controllers:
          list-mode: lax
          files: ["${base-path}/controllers/**", "${base-path}/internal/reconciler/**", "${base-path}/controllers/internal/importer/**",
                  "${base-path}/controllers/internal/backupread/**", "!$test"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/rabbitmq/broker/, desc: "controllers see the interfaces of broker; cli chooses the adapter"}
            - {pkg: net/http, desc: "brokers are spoken to through package broker"}
            - {pkg: os, desc: "what a reconciler needs is in Options"}
            - {pkg: k8s.io/client-go/kubernetes, desc: "observe reads and apply writes"}
            - {pkg: k8s.io/client-go/dynamic, desc: "observe reads and apply writes"}
            - {pkg: sigs.k8s.io/controller-runtime/pkg/controller/controllerutil, desc: "only internal/kube/apply writes to Kubernetes"}
        kinds:
          list-mode: lax
          files: ["${base-path}/controllers/*/**", "${base-path}/internal/**", "!${base-path}/internal/cli/**", "!$test"]
          deny:
            - {pkg: github.com/warren-mq/warren/controllers, desc: "only cli imports a controller: what Kinds share is in reconciler"}
        adapter:
          list-mode: lax
          files: ["$all", "!$test", "!${base-path}/internal/cli/**", "!${base-path}/internal/rabbitmq/broker/**", "!${base-path}/test/**",
                  "!${base-path}/internal/advise/advisetest/**"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/rabbitmq/broker/management, desc: "cli chooses the adapter"}
        main:
          files: ["${base-path}/*.go"]
          allow: [embed, os$, github.com/warren-mq/warren/internal/cli]
        plugin:
          list-mode: lax
          files: ["${base-path}/internal/plugin/**", "!$test"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/rabbitmq/broker/, desc: "the plugin sees the interfaces of broker; cli chooses the adapter"}
            - {pkg: github.com/warren-mq/warren/controllers, desc: "the plugin writes what people may write, and controllers answer"}
        only-management-uses-rabbit-hole:
          list-mode: lax
          files: ["$all", "!$test", "!${base-path}/internal/rabbitmq/broker/management/**"]
          deny:
            - {pkg: github.com/michaelklishin/rabbit-hole, desc: "rabbit-hole needs the transport of the management adapter"}
        no-fakes:
          list-mode: lax
          files: ["$all", "!$test", "!${base-path}/internal/rabbitmq/broker/brokertest/**", "!${base-path}/test/**"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest, desc: "the in-memory broker is for tests"}
            - {pkg: github.com/warren-mq/warren/internal/advise/advisetest, desc: "recordings are for tests"}
        client-no-fakes:
          list-mode: lax
          files: ["$all", "!$test", "!${base-path}/client/clienttest/**", "!${base-path}/test/**"]
          deny:
            - {pkg: github.com/warren-mq/warren/client/clienttest, desc: "the in-memory RabbitMQ is for tests"}

        # The public library is small for those who import it.
        client:
          list-mode: lax
          files: ["${base-path}/client/**"]
          deny:
            - {pkg: github.com/warren-mq/warren/internal, desc: "client is its own module"}
            - {pkg: github.com/warren-mq/warren/api, desc: "client has no Kubernetes in it"}
            - {pkg: k8s.io, desc: "client has no Kubernetes in it"}
            - {pkg: sigs.k8s.io, desc: "client has no Kubernetes in it"}
        client-core:
          list-mode: lax
          files: ["${base-path}/client/**", "!${base-path}/client/warrenprom/**", "!${base-path}/client/warrenotel/**"]
          deny:
            - {pkg: github.com/prometheus, desc: "metrics are in client/warrenprom"}
            - {pkg: go.opentelemetry.io, desc: "traces are in client/warrenotel"}
            - {pkg: github.com/warren-mq/warren/client/warrenprom, desc: "adapters know the client, and it not them"}
            - {pkg: github.com/warren-mq/warren/client/warrenotel, desc: "adapters know the client, and it not them"}
        # What the library decides by, without a clock, chance or goroutine of its own.
        client-pure:
          files:
            - "${base-path}/client/envelope/**"
            - "${base-path}/client/internal/adapt/**"
            - "${base-path}/client/internal/ring/**"
            - "!$test"
          allow:
            [bytes, cmp, encoding, errors, fmt, github.com/klauspost/compress, hash, io$, iter, maps, math, reflect, slices,
             sort, strconv, strings, sync$, time, unicode]
          deny:
            - {pkg: math/rand, desc: "chance is an argument here"}
        client-adapt-ring:
          list-mode: lax
          files: ["${base-path}/client/internal/adapt/**", "${base-path}/client/internal/ring/**", "!$test"]
          deny:
            - {pkg: sync, desc: "adapt and ring belong to one goroutine"}
            - {pkg: github.com, desc: "adapt and ring need the standard library alone"}

  exclusions:
    generated: strict
    warn-unused: false
    rules:
      # Who may have a clock: all but the pure packages.
      - linters: [forbidigo]
        path-except: ^(internal/(tuning|desired|adoption|backup|nodeops|gate|policy|topology|target|limits|users|definitions|split|migration|link|routes|bench|object|status|schedule|numbers|plugin/page)|client/(envelope|internal/(adapt|ring)))/|^internal/advise/(report/)?[^/]+\.go$|^controllers/[^/]+/[^/]*status\.go$
        text: pure packages have no clock
      - linters: [forbidigo]
        path: ^internal/bench/(load|benchworker|store|notify)/
        text: pure packages have no clock
      - linters: [forbidigo]
        path: ^(hack|test|internal/cli)/|_test\.go$
        text: only commands print
      - linters: [forbidigo]
        path: ^(internal/kube/apply|hack|test)/|_test\.go$
        text: only internal/kube/apply writes
      - linters: [forbidigo, funlen, cyclop, errorlint]
        path: _test\.go$
      - linters: [errcheck]
        path: ^test/|_test\.go$
        text: Close. is not checked
      # An error that a test receives and does not want.
      - linters: [errcheck]
        path: _test\.go$
        text: ^Error return value is not checked$
      # Programs and tests need no documentation of each name.
      - linters: [revive]
        path: ^(hack|test)/|_test\.go$
        text: "^exported:"

formatters:
  enable: [gofmt]
