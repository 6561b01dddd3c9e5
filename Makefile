# Warren's tasks. `make help` lists them. A task that needs programs, images or packages gets them by itself; what
# outlives a checkout is kept in a cache outside it (WARREN_CACHE).

SHELL := /bin/bash
.SHELLFLAGS := -o pipefail -ec
.DEFAULT_GOAL := help
MAKEFLAGS += --no-print-directory

# APP_VERSION is the release that this checkout is, or becomes.
APP_VERSION := $(shell sed -n 's/^appVersion: //p' charts/warren/Chart.yaml)
# VERSION of the program. The commit follows the release, because benchmark results of different builds are not comparable.
VERSION ?= $(APP_VERSION)$(addprefix +,$(shell git describe --always --dirty --exclude '*' 2>/dev/null))
# IMAGE that `make image` names its archive after; the tag is the one that the chart asks for.
IMAGE ?= warren-mq/warren:$(APP_VERSION)
# IMG is the image of docker-build and deploy.
IMG ?= $(IMAGE)
# NODES of the local Kubernetes, for demo and e2e.
NODES ?=
# CLUSTER that demo and e2e run on: local (made by hack/local), kind, or current (the current kubeconfig context).
# The default is local, but for the demo it is kind if a Docker engine answers.
CLUSTER ?=
export NODES CLUSTER
# An API server of the tests has 20 seconds to start by default, which is too short on a busy machine.
export KUBEBUILDER_CONTROLPLANE_START_TIMEOUT ?= 3m
export KUBEBUILDER_CONTROLPLANE_STOP_TIMEOUT ?= 1m
# BIN is the folder that install-plugin writes to; it has to be in PATH.
BIN ?= $(HOME)/.local/bin
# RACE=-race runs all unit tests with the race detector, which compiles Kubernetes' libraries a second time.
RACE ?=
DETECTOR := $(if $(shell command -v cc),-race)
# RELEASED is the commit that test-upgrade starts from.
RELEASED := 6368d913
# RELEASES are all released commits; test-releases and test-everything upgrade from each.
RELEASES := a881408 c15f4b1 4e9bd59c 67c5cd02 6368d913
# VERSIONS has one release of each RabbitMQ series that can be installed.
VERSIONS := 3.10.8 3.12.13 3.13.7 4.0.5 4.1.3 4.2.5 4.3.6
# ARGS are further arguments of go test.
ARGS ?=

# Every task compiles with the same flags, so that Go's build cache holds the Kubernetes libraries once for all of them.
export CGO_ENABLED := 0
export GOFLAGS := $(sort $(shell go env GOFLAGS) -trimpath -gcflags=all=-dwarf=false)
# go test for a race detector flag, which needs cgo.
TEST = $(if $(1),CGO_ENABLED=1 )go test $(1)

LOCAL := go run ./hack/local
TOOL = $$($(LOCAL) tools --path $(1))
# MODULES that have unit tests of their own: the program, the client library, and what adapts it to other libraries.
CLIENT_MODULES := $(patsubst %/go.mod,%,$(wildcard client/go.mod client/*/go.mod))
MODULES := . $(CLIENT_MODULES)
PACKAGES = $(patsubst %,./%/...,$(1))
TAGS := api,browser,broker,e2e
# SUITE has the build tags that leave out the tests of all other tasks (docs/development/testing.md). It is empty if ARGS selects tests
# with -run, so that a task finds any test of its packages by name.
SUITE = $(if $(BY_NAME),,$(SUITE_TAGS))
SUITE_TAGS = ,suite,suite_$(subst -,_,$@)
BY_NAME = $(filter -run -run=% --run --run=% -test.run -test.run=%,$(ARGS))
OUT := out
# golangci-lint caches findings with their absolute paths, so a cache shared by checkouts reports, and fails to exclude, another's files.
# Each directory has its own, outside the checkout, so that a clean checkout in the same place finds it.
export GOLANGCI_LINT_CACHE := $(or $(WARREN_CACHE),$(HOME)/.cache/warren)/lint/$(firstword $(shell pwd | cksum))

##@ Build

.PHONY: build
build: ## Build the static binary bin/warren
	CGO_ENABLED=0 go build -trimpath -buildvcs=false -ldflags "-s -w -X main.version=$(VERSION)" -o bin/warren .

.PHONY: install-plugin
install-plugin: build ## Install the kubectl plugin and the warren command into BIN
	@mkdir -p $(BIN)
	install -m 755 bin/warren $(BIN)/kubectl-warren
	ln -sf kubectl-warren $(BIN)/kubectl_complete-warren
	ln -sf kubectl-warren $(BIN)/warren

.PHONY: image
image: build ## Write the image of bin/warren to out/warren.tar (docker-archive)
	@mkdir -p $(OUT)
	$(LOCAL) image --binary bin/warren --tag $(IMAGE) -o $(OUT)/warren.tar

.PHONY: docker-build
docker-build: ## Build the image IMG with Docker, for this machine's architecture
	docker build --build-arg VERSION=$(VERSION) --tag $(IMG) .

.PHONY: dist
dist: ## Write the files of a release into dist/ (VERSION=0.2.0)
	@hack/dist $(VERSION)

.PHONY: generate
generate: ## Generate deep copies, the manifests, and the references in docs/reference
	$(call TOOL,controller-gen) object:headerFile=hack/boilerplate.go.txt paths=./api/...
	@$(MAKE) manifests
	go build -buildvcs=false -ldflags "-s -w" -o $(OUT)/docgen/warren .
	go run ./hack/docgen $(OUT)/docgen/warren

.PHONY: manifests
manifests: ## Generate the CRDs, RBAC, and their copies in the chart
	$(call TOOL,controller-gen) crd:allowDangerousTypes=true paths=./api/... output:crd:dir=config/crd
	go run ./hack/crdgen config/crd/rabbitmq.warren.dev_*.yaml
	$(call TOOL,controller-gen) rbac:roleName=warren paths=./controllers/... output:rbac:dir=config/rbac
	charts/sync
	hack/argocd-health >config/argocd/argocd-cm-patch.yaml

.PHONY: docs
docs: ## Build the manual as a site with search into out/site (ARGS=serve serves it)
	@hack/site/build $(ARGS)

.PHONY: pin-client
pin-client: ## Require the last commit of client/ (or ARGS=vX.Y.Z) in the modules that import it
	@hack/pin-client $(ARGS)

.PHONY: clean
clean: ## Remove the build output of this checkout; caches outside it are kept
	rm -rf bin dist $(OUT)

##@ Deploy to the current context of kubectl

.PHONY: install
install: ## Install the CRDs
	@hack/deploy install

.PHONY: uninstall
uninstall: ## Remove the CRDs, unless they have objects
	@hack/deploy uninstall

.PHONY: run
run: ## Run the operator on this machine (ARGS are flags of warren manager)
	go run . manager --debug --allowed-hosts=127.0.0.0/8,::1,0.0.0.0/0,::/0 $(ARGS)

.PHONY: deploy
deploy: ## Install the CRDs and the operator with the image IMG
	@hack/deploy deploy $(IMG)

.PHONY: undeploy
undeploy: ## Remove the operator and the CRDs, unless they have objects
	@hack/deploy undeploy

##@ Check

.PHONY: verify
verify: verify-sources vet verify-builds ## Run all checks that need no cluster: generated files, format, lint, chart, samples, installation
	@echo "verify: all is well"

.PHONY: verify-sources
verify-sources: verify-generate verify-tidy verify-text verify-docs verify-slow-tests lint verify-rules verify-scripts verify-chart verify-manifests

# These compile Kubernetes' libraries for two more platforms, which takes too long for the gate.
.PHONY: verify-builds
verify-builds: verify-image verify-platforms verify-modules ## Build the Dockerfile, compile for macOS and arm64, and install the modules

.PHONY: lint
lint: ## Run golangci-lint
	@linter=$(call TOOL,golangci-lint); for module in $(MODULES); do \
		echo "golangci-lint run ./... ($$module)"; (cd $$module && $$linter run ./...) || failed=1; \
	done; [ -z "$$failed" ]

.PHONY: vet
vet: ## Check the format, and run go vet without and with the tests' build tags
	@unformatted=$$(git ls-files -co --exclude-standard '*.go' | xargs gofmt -l); \
	if [ -n "$$unformatted" ]; then echo "not formatted by gofmt:"; echo "$$unformatted"; exit 1; fi
	@for module in $(MODULES); do for tag in none $(TAGS); do \
		echo "go vet -tags $$tag ./... ($$module)"; (cd $$module && go vet -tags $$tag ./...); \
	done; done

.PHONY: verify-generate
verify-generate: ## Check that generated files are up to date
	@hack/verify/generated

.PHONY: verify-tidy
verify-tidy: ## Check that go.mod and go.sum are tidy
	@for module in $(MODULES); do echo "go mod tidy -diff ($$module)"; hack/from-checkout go -C $$module mod tidy -diff; done

.PHONY: verify-text
verify-text: ## Check for local paths, private addresses, unfinished notes and nonstandard phrases
	@hack/verify/text

.PHONY: verify-docs
verify-docs: ## Check links, anchors and the alerts' runbooks
	go test -count 1 ./hack/verify/links

.PHONY: verify-slow-tests
verify-slow-tests: ## Check that the product writes the phrases that tests expect, and that each test is in one suite
	go test -count 1 ./hack/verify/slowtests

.PHONY: verify-rules
verify-rules: ## Plant a violation of each project rule and check that the linter finds it
	go run ./hack/verify/rules --linter $(call TOOL,golangci-lint)

.PHONY: verify-scripts
verify-scripts: ## Check the rendered node scripts with shellcheck and Erlang's parser
	@shellcheck=$(call TOOL,shellcheck); escript=$(call TOOL,escript); \
	go run ./hack/verify/scripts --shellcheck "$$shellcheck" --escript "$$escript" --out $(OUT)/scripts

.PHONY: verify-chart
verify-chart: ## Lint the chart and render it with many values
	@HELM=$(call TOOL,helm) hack/verify/chart

.PHONY: verify-manifests
verify-manifests: ## Validate the samples, the kustomize default and the chart's output against a real API server
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets) HELM=$(call TOOL,helm); go run ./hack/verify/manifests

.PHONY: verify-image
verify-image: ## Build the binary from exactly the files that the Dockerfile copies, for amd64 and arm64
	@hack/verify/image amd64 arm64

# go list -export compiles without linking, so that an unchanged package costs nothing.
.PHONY: verify-platforms
verify-platforms: ## Compile all packages and tests for macOS and Linux on arm64
	@for system in darwin linux; do \
		echo "compiling for $$system/arm64"; \
		GOOS=$$system GOARCH=arm64 go list -export -test -tags $(TAGS) $(call PACKAGES,$(MODULES)) >/dev/null; \
	done

.PHONY: verify-modules
verify-modules: ## Run go install and go get on the last commit, outside the checkout
	@hack/verify/modules

##@ Test

.PHONY: test
test: ## Run the unit tests, the linter and the API-server tests; needs no root, and stops at the first failed stage
	@hack/verify/suites test-unit lint test-api

.PHONY: test-integration
test-integration: ## Run the rest of the gate: checks of the sources, the race detector, the broker contract and one end-to-end path; needs Debian and root
	@hack/verify/suites verify-sources test-race vet+test-smoke+test-contract

.PHONY: test-all
test-all: ## Run the gate's checks and all other tests but the long ones; continues after a failure
	@hack/verify/suites --keep-going verify test-unit test-race test-browser test-smoke+test-contract test-api+test-broker e2e test-upgrade

UPGRADES := $(addprefix test-upgrade@,$(RELEASES))
LONG := $(shell sed -nE 's/^(faults-[a-z0-9-]+|[a-z0-9-]+-long):.*/\1/p' Makefile)

.PHONY: test-everything
test-everything: ## Run every suite in turn, also the long ones, and print a table; skips those that have passed with this code (ARGS='e2e split-long')
	@hack/verify/everything $(or $(ARGS),verify test-unit test-race test-browser test-api test-contract test-smoke test-broker e2e $(UPGRADES) e2e-ipv6 $(LONG))

.PHONY: test-releases
test-releases: ## Run test-upgrade from each released commit (RELEASES)
	@hack/verify/everything $(UPGRADES)

# The linter runs the checks of go vet. GOGC trades memory for the CPU time of the compiler and the tests.
.PHONY: test-unit
test-unit: ## Run the unit tests
	@mkdir -p $(OUT)
	@GOGC=$${GOGC:-300} $(call TEST,$(RACE)) -vet off -timeout 20m $(call PACKAGES,$(MODULES)) $(ARGS) 2>&1 | tee $(OUT)/test-unit.log

.PHONY: test-race
test-race: ## Run the unit tests of the concurrent packages with the race detector
	@mkdir -p $(OUT)
	@$(if $(DETECTOR),,$(LOCAL) tools cc)
	@$(call TEST,-race) -vet off $(call PACKAGES,internal/rabbitmq/broker $(CLIENT_MODULES)) $(ARGS) 2>&1 | tee $(OUT)/test-race.log

.PHONY: test-browser
test-browser: ## Check the HTML reports in a headless browser (ARGS=-screenshots writes out/report/*.png)
	@mkdir -p $(OUT)
	@export WARREN_BROWSER=$$($(LOCAL) browser); go test -tags browser -count 1 ./test/report/... $(ARGS) 2>&1 | tee $(OUT)/test-browser.log

# The tests that need no tag are test-unit's. The others mostly wait, so many run at once; GOGC trades memory for the CPU time of
# the tests and of their API servers.
.PHONY: test-api
test-api: ## Run the tests against a real etcd and kube-apiserver
	@mkdir -p $(OUT)
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets) GOGC=$${GOGC:-300}; \
	units=$$(grep -L '^//go:build' controllers/*_test.go | xargs sed -n 's/^func \(Test[A-Za-z0-9_]*\)(.*/\1/p' | paste -sd '|' -); \
	go test -tags api -vet off -timeout 30m -parallel 16 -count 1 -skip "^($$units)$$" $(ARGS) ./controllers 2>&1 | tee $(OUT)/test-api.log

# test/advise waits for the most samples, so it starts first.
.PHONY: test-broker
test-broker: ## Run the tests against real RabbitMQ 3.10 and 4.3
	@mkdir -p $(OUT)
	@$(LOCAL) images
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); \
	(go test -tags broker$(SUITE) -timeout 70m -parallel 4 -count 1 $(ARGS) ./test/advise/... ./test/broker/... $(if $(BY_NAME),./test/client) ./test/policy/... ./test/flow ./test/load/... ./test/migration/... || failed=1; \
	(cd client && go test -tags broker -timeout 30m -count 1 $(ARGS) ./clienttest/...) || failed=1; [ -z "$$failed" ]) 2>&1 | tee $(OUT)/test-broker.log

.PHONY: config-keys
config-keys: ## Update the table of rabbitmq.conf keys from the schemas of real brokers; needs micromamba or conda
	@go run ./hack/configkeys $(or $(ARGS),3.10 3.12 3.13 4.0 4.1 4.2 4.3)

.PHONY: convert-long
convert-long: ## Boot a node for each input of warren convert, and log in with the old credentials (ARGS="-inputs DIR -parallel 4")
	@mkdir -p $(OUT)
	@go test -v -tags broker$(SUITE) -timeout 60m -count 1 -parallel 2 ./test/convert $(ARGS) 2>&1 | tee $(OUT)/convert-long.log

.PHONY: test-contract
test-contract: ## Run the broker contract on real RabbitMQ 3.10 and 4.3, and compare a few moves and two simulated sequences with an untouched broker
	@mkdir -p $(OUT)
	@$(LOCAL) images
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); \
	go test -tags broker$(SUITE) -timeout 30m -count 1 $(ARGS) ./test/broker ./test/migration 2>&1 | tee $(OUT)/test-contract.log

.PHONY: test-smoke
test-smoke: ## Install the chart on a real Kubernetes, form three nodes, apply a policy, then roll and move a queue under traffic
	@mkdir -p $(OUT)
	@go test -v -tags e2e$(SUITE) -timeout 30m -count 1 $(ARGS) ./test/e2e 2>&1 | tee $(OUT)/test-smoke.log

.PHONY: test-upgrade
test-upgrade: ## Install the released Warren (RELEASED), and upgrade it to the checkout under migrations, splits and traffic
	@mkdir -p $(OUT)
	@RELEASED=$(RELEASED) PURPOSE=released go test -v -tags e2e$(SUITE) -timeout 40m -count 1 $(ARGS) ./test/e2e 2>&1 | tee $(OUT)/test-upgrade.log

.PHONY: faults-calls
faults-calls: ## Fail each call of the ClusterSplit controller, once and for minutes, and lose the answers to its writes; needs no broker
	@mkdir -p $(OUT)
	@$(call TEST,) -timeout 30m ./controllers/clustersplit -run EachCall -all-faults $(ARGS) 2>&1 | tee $(OUT)/faults-calls.log

.PHONY: faults-client
faults-client: ## Publish and consume more than a million messages through every fault (ARGS="-messages 1200000 -rounds 1")
	@mkdir -p $(OUT)
	@$(LOCAL) images
	@$(call TEST,$(DETECTOR)) -tags broker$(SUITE) -timeout 60m -count 1 ./test/client -long -report $(CURDIR)/$(OUT)/faults-client.json $(ARGS) 2>&1 | tee $(OUT)/faults-client.log

.PHONY: load-long
load-long: ## Run every built-in scenario, 5,000 connections and the counter-experiments on real brokers (ARGS="-run TestTheMatrix")
	@mkdir -p $(OUT)
	@$(LOCAL) images
	@go test -v -tags broker$(SUITE) -timeout 60m -count 1 ./test/load -long $(ARGS) 2>&1 | tee $(OUT)/load-long.log

.PHONY: policy-long
policy-long: ## Stage mirrors of 300 queues under load, grow quorum queues, account for dead-lettered messages, on real clusters (ARGS="-run Mirrored")
	@mkdir -p $(OUT)
	@$(LOCAL) images
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); \
	go test -v -tags broker$(SUITE) -timeout 60m -parallel 3 -count 1 ./test/policy -long -report $(CURDIR)/$(OUT)/policy-long.json $(ARGS) 2>&1 | tee $(OUT)/policy-long.log

# -parallel admits all tests of the suite, so that the long ones start first; the short ones take turns (parallelInTurn).
.PHONY: migration-long
migration-long: ## Move queues between clusters of three nodes, with and without strict ordering, through every fault (ARGS="-run TestMovesOutliveFaults/disk")
	@mkdir -p $(OUT)
	@$(LOCAL) images
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); \
	go test -v -tags broker$(SUITE) -timeout 90m -parallel $(if $(BY_NAME),8,32) -count 1 ./test/migration -long -report $(CURDIR)/$(OUT)/migration-long.json $(ARGS) 2>&1 | tee $(OUT)/migration-long.log

.PHONY: isolation-long
isolation-long: ## Check one class while another bursts, has an alarm and is stopped, with relays and on one cluster (on a quiet machine)
	@mkdir -p $(OUT)
	@$(LOCAL) images
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); \
	go test -v -tags broker$(SUITE) -timeout 60m -count 1 ./test/migration -long $(ARGS) 2>&1 | tee $(OUT)/isolation-long.log

.PHONY: test-series
test-series: ## Run the broker contract on the release series between 3.10 and 4.3; needs micromamba or conda
	@mkdir -p $(OUT)
	@$(LOCAL) images $(VERSIONS)
	@WARREN_BETWEEN="$(filter-out 3.10.% 4.3.%,$(VERSIONS))" \
	go test -v -tags broker$(SUITE) -timeout 40m -parallel 5 -count 1 $(ARGS) ./test/broker 2>&1 | tee $(OUT)/test-series.log

# Only test/migration has the flag -measure, which bench-mirrors passes.
.PHONY: versions-long
versions-long: ## Run test-series, and then splits, migrations and rehearsals between the series; with ARGS, only the latter (ARGS="-run TestVersionsInPairs")
	@mkdir -p $(OUT)
	@$(if $(ARGS),$(LOCAL) images $(VERSIONS),$(MAKE) test-series)
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); \
	(go test -v -tags broker$(SUITE) -timeout 150m -parallel 10 -count 1 ./test/migration -long $(ARGS) || failed=1; \
	go test -v -tags broker$(SUITE) -timeout 20m -count 1 ./test/logins $(filter-out -measure,$(ARGS)) || failed=1; [ -z "$$failed" ]) 2>&1 | tee $(OUT)/versions-long.log

# On two cores, more than four of these tests at once starve the brokers that are booting.
.PHONY: e2e
e2e: ## Run the end-to-end tests on a real Kubernetes (NODES=3, CLUSTER=kind|current)
	@mkdir -p $(OUT)
	@go test -v -tags e2e$(SUITE) -timeout 120m -parallel 4 -count 1 $(ARGS) ./test/e2e/... 2>&1 | tee $(OUT)/test-e2e.log

.PHONY: e2e-ipv6
e2e-ipv6: ## Run an IPv6-only RabbitMQ cluster on a local dual-stack Kubernetes
	@mkdir -p $(OUT)
	@IPV6=1 PURPOSE=ipv6 go test -v -tags e2e$(SUITE) -timeout 20m -count 1 ./test/e2e $(ARGS) 2>&1 | tee $(OUT)/e2e-ipv6.log

.PHONY: faults-nodes
faults-nodes: ## Test real nodes that are partitioned, cannot start, or leave with streams; needs micromamba or conda
	@mkdir -p $(OUT)
	@$(LOCAL) images
	@go test -v -tags broker$(SUITE) -timeout 90m -count 1 ./test/broker -long $(ARGS) 2>&1 | tee $(OUT)/faults-nodes.log

# Four of its clusters under traffic need more than two cores, on which every step then times out.
.PHONY: faults-cluster
faults-cluster: ## Test under traffic: scaling to five nodes and back, lost disks, a full stop, a Kubernetes node drained, partitioned or killed, inter-node TLS (3 local nodes)
	@mkdir -p $(OUT)
	@NODES=3 PURPOSE=faults go test -v -tags e2e$(SUITE) -timeout 150m -parallel 2 -count 1 ./test/e2e -long $(ARGS) 2>&1 | tee $(OUT)/faults-cluster.log

.PHONY: scaling-long
scaling-long: ## Scale a cluster under traffic from 3 to 12 nodes and back; needs an otherwise idle machine
	@mkdir -p $(OUT)
	@PURPOSE=scaling go test -v -tags e2e$(SUITE) -timeout 100m -count 1 ./test/e2e -long $(ARGS) 2>&1 | tee $(OUT)/scaling-long.log

# 67c5cd02 is the last release that leaves queues with one member.
.PHONY: scale-out-long
scale-out-long: ## Scale 3.13, 4.0, 4.1 and 4.3 from one node to three with operator policies, repair missing members, stop a vhost; needs micromamba or conda
	@mkdir -p $(OUT)
	@RELEASED=67c5cd02 PURPOSE=scaleout go test -v -tags e2e$(SUITE) -timeout 40m -parallel 4 -count 1 ./test/e2e -long $(ARGS) 2>&1 | tee $(OUT)/scale-out-long.log

.PHONY: schedulers-long
schedulers-long: ## Load a node whose schedulers are in mode Auto, until the search has ended (on a quiet machine)
	@mkdir -p $(OUT)
	@PURPOSE=schedulers go test -v -tags e2e$(SUITE) -timeout 30m -count 1 ./test/e2e -long $(ARGS) 2>&1 | tee $(OUT)/schedulers-long.log

.PHONY: split-long
split-long: ## Split clusters under stock frameworks of five protocols, through faults, with TLS, as the guides do, and with changes of the layout
	@mkdir -p $(OUT)
	@PURPOSE=split go test -v -tags e2e$(SUITE) -timeout 90m -parallel 3 -count 1 ./test/e2e -long -rounds 0 $(ARGS) 2>&1 | tee $(OUT)/split-long.log

.PHONY: upgrade-long
upgrade-long: ## Upgrade a cluster under traffic from 3.12 to 4.3, one release series at a time, and check that the behaviour of 3.13 is kept; needs micromamba or conda
	@mkdir -p $(OUT)
	@PURPOSE=upgrade go test -v -tags e2e$(SUITE) -timeout 90m -parallel 4 -count 1 ./test/e2e -long $(ARGS) 2>&1 | tee $(OUT)/upgrade-long.log

# All seven clusters start at once, so that the two with several rounds do not wait for the others.
.PHONY: backup-long
backup-long: ## Back up three nodes of 3.10 and 4.3 under traffic, delete and restore them three times, and once without sync (ARGS="-rounds 1")
	@mkdir -p $(OUT)
	@SNAPSHOTS=1 PURPOSE=backup go test -v -tags e2e$(SUITE) -timeout 90m -parallel 7 -count 1 ./test/e2e -long -rounds 3 $(ARGS) 2>&1 | tee $(OUT)/backup-long.log

.PHONY: operations-long
operations-long: ## Apply the day-2 operations to one split in a random order, beside a control broker (ARGS='-seed 7' or ARGS='-operations tls,upgrade')
	@mkdir -p $(OUT)
	@SNAPSHOTS=1 PURPOSE=operations go test -v -tags e2e$(SUITE) -timeout 90m -count 1 ./test/e2e -long $(ARGS) 2>&1 | tee $(OUT)/operations-long.log

.PHONY: neighbours-long
neighbours-long: ## Run Warren beside cert-manager, Flux's apply library and Prometheus (ARGS="-run TestNeighbourFlux")
	@mkdir -p $(OUT)
	@PURPOSE=neighbours go test -v -tags e2e$(SUITE) -timeout 60m -count 1 ./test/e2e -long -parallel 4 $(ARGS) 2>&1 | tee $(OUT)/neighbours-long.log

.PHONY: bench-client
bench-client: ## Measure the client library against amqp091-go on a real RabbitMQ (ARGS="--help")
	@go run ./test/bench/client --out $(OUT)/bench/bench-client.json $(ARGS)

.PHONY: bench-generator
bench-generator: ## Measure the load generator itself, and compare it with PerfTest (ARGS="--only perftest", "--help")
	@$(LOCAL) images
	@jars=$$($(LOCAL) perftest); go run ./test/bench/generator --perftest "$$jars" --out $(OUT)/bench/bench-generator.json $(ARGS)

.PHONY: bench-story
bench-story: ## Start a badly configured cluster, apply the remedies of warren advise one at a time, and measure each (ARGS="--help")
	@$(LOCAL) images
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); go run ./test/bench/story --out $(OUT)/bench/bench-story.json $(ARGS)

.PHONY: bench-kind
bench-kind: ## Run all scenarios with the Benchmark Kind, and measure schedulers, mirrors, prefetch and RabbitMQ's defaults, on a Kubernetes (ARGS="--help")
	@go run ./test/bench/kind -out $(OUT)/bench $(ARGS)

.PHONY: bench-schedulers
bench-schedulers: ## Measure scheduler mode Auto against every fixed count on a real RabbitMQ (ARGS="--help")
	@$(LOCAL) images
	@go run ./test/bench/schedulers --out $(OUT)/bench/bench-schedulers.json $(ARGS)

.PHONY: bench-search
bench-search: ## Run schedulers-long, and compare the count that its search finds with 1, 2, 4 and 36 schedulers (on a quiet machine)
	@$(MAKE) schedulers-long ARGS='-measure $(ARGS)'

.PHONY: bench-policy
bench-policy: ## Measure the operator with 10,000 QueuePolicies on an API server, and with a real RabbitMQ (ARGS="--help")
	@$(LOCAL) images
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); go run ./test/bench/policy --out $(OUT)/bench/bench-policy.json $(ARGS)

.PHONY: bench-shapes
bench-shapes: ## Measure every command and reconciler on generated brokers, at a usual size and at ten times that (ARGS="-seed 50 -only advise", "--help")
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); go run ./test/bench/shapes --out $(OUT)/bench/bench-shapes.json $(ARGS)

.PHONY: bench-operator
bench-operator: ## Measure how soon a cluster is Ready on a Kubernetes, and the operator with 300 and 1,000 of them on an API server (ARGS="-objects 300", "--help")
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); go run ./test/bench/operator --out $(OUT)/bench/bench-operator.json $(ARGS)

.PHONY: bench-migration
bench-migration: ## Measure how fast Warren moves queues between two real RabbitMQ, against a bare shovel, its memory with 10,000 in migrations, and relays (ARGS="--only-relays", "--help")
	@$(LOCAL) images
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); go run ./test/bench/migration --out $(OUT)/bench/bench-migration.json $(ARGS)

.PHONY: bench-split
bench-split: ## Measure the capacity that suggested and bad splits add, against the plan's gain (on a quiet machine; ARGS="--only story", "--help")
	@$(LOCAL) images
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); go run ./test/bench/split --out $(OUT)/bench/bench-split.json $(ARGS)

.PHONY: bench-burst
bench-burst: ## Measure latency during a burst, before and after a cluster becomes four (ARGS="-rounds 1")
	@$(MAKE) split-long ARGS='-run TestOneClusterBecomesFour -rounds 3 $(ARGS)'

.PHONY: bench-isolation
bench-isolation: ## Run isolation-long with three rounds, with controls, and with a core for each broker (on a quiet machine)
	@$(MAKE) isolation-long ARGS='-measure $(ARGS)'

.PHONY: bench-cost
bench-cost: ## Measure what Warren costs its brokers: 500 vhosts, a slow API, 5,000 connections, idle CPU (ARGS="--only vhosts", "--help")
	@$(LOCAL) images
	@export KUBEBUILDER_ASSETS=$$($(LOCAL) assets); go run ./test/bench/cost --out $(OUT)/bench/bench-cost.json $(ARGS)

.PHONY: bench-mirrors
bench-mirrors: ## Measure the safe ways to move a mirrored queue against a plain shovel; needs micromamba or conda
	@$(MAKE) versions-long ARGS='-run TestVersionsOfAShovelWhenAMirrorTakesOver -measure $(ARGS)'

##@ Demo

.PHONY: demo
demo: ## Start a Kubernetes, install Warren with its chart, apply samples, split a cluster under running applications (NODES=3, CLUSTER=kind|current)
	@CLUSTER=$$(go run ./hack/demo/where); go run ./hack/demo up

.PHONY: demo-down
demo-down: ## Remove the demo
	@CLUSTER=$$(go run ./hack/demo/where); go run ./hack/demo down

##@ Help

.PHONY: help
help: ## Show this help
	@awk 'BEGIN {FS = ":.*## "} \
		/^##@ / {printf "\n%s\n", substr($$0, 5)} \
		/^[a-z0-9-]+:.*## / {printf "  %-18s %s\n", $$1, $$2}' $(firstword $(MAKEFILE_LIST))
	@echo
	@echo "Variables: NODES, CLUSTER (demo, e2e), ARGS (of go test, as ARGS='-run TestPlan -v'), RACE, RELEASED, VERSION, IMAGE, IMG, BIN."
