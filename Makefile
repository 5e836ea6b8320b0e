# Every target works on a fresh clone with Node >= 20.19, npm, make and git. Missing dependencies are installed and
# built first. `make help` prints the lines that start with ##.

NODE ?= node
# The number of simulation seeds, and the first seed.
SEEDS ?= 15000
SEED ?= 1
# The duration of the long crash test.
CRASH_SECONDS ?= 300
# The log size for the benchmarks that use a large log.
GIB ?= 2
# The state limit of the exhaustive search.
STATES ?= 5000000
# A single crash state to reproduce.
STATE ?=
# The days since 1970, from which sim-daily derives its seeds.
DAY ?= $(shell echo $$(($$(date +%s) / 86400)))

export PATH := $(CURDIR)/node_modules/.bin:$(PATH)

comma := ,
INSTALLED := node_modules/.installed
RUN_TESTS = $(NODE) build/test/run-all.js $(if $(STRICT),--strict)
ONLY_PATHS = $(subst $(comma), ,$(ONLY))
LONG_FORMS := sim model planted-bugs exhaustive crash-states bit-sweep power-cuts kill-test kill-points-test \
  chaos-run chaos-planted-bugs chaos-service view-test soak replacement-test upgrade-test bad-clients-test \
  upgrade-keys-test console-test archive-test package-test

.PHONY: build help demo dev test gate test-slow test-all test-long coverage lint fix verify proto pages site models pack clean sim \
  sim-daily shrink model exhaustive crash-states bit-sweep kill-test kill-points-test chaos-run power-cuts view-test \
  soak replacement-test upgrade-test bad-clients-test console-test archive-test package-test kubernetes-test \
  planted-bugs chaos-planted-bugs chaos-service bench bench-peers bench-transfers bench-archive bench-growth \
  bench-clients bench-log bench-storage bench-webhook bench-budgets bench-jobs \
  bench-publish bench-mirror bench-aged bench-refunds bench-reconcile bench-overload release compose-test systemd-test upgrade-keys-test

### First steps

## Install missing dependencies, compile and bundle. This is the default target
build: $(INSTALLED)
	@$(NODE) deploy/build.mjs --all

# Dependencies need no install scripts: every binary that the project uses ships inside its package.
$(INSTALLED): package.json package-lock.json client-sdk/package.json
	npm ci --ignore-scripts --no-audit --no-fund
	@touch $@

## List the targets
help:
	@awk '/^### / { printf "%s%s:\n", gap, substr($$0, 5); gap = "\n" } \
	  /^## / { text = text (text ? sprintf("\n%22s", "") : "") substr($$0, 4) } \
	  /^[a-z-]+:/ && text { printf "  %-20s%s\n", substr($$1, 1, index($$1, ":") - 1), text; text = "" }' Makefile

## Run payments against three nodes while killing them, and print VERDICT PASS or VERDICT FAIL
demo: build
	@$(NODE) build/bin/ledgerline.js demo

## Run a local three-node cluster until Ctrl-C
dev: build
	@$(NODE) build/bin/ledgerline.js dev

### Tests (docs/internals/testing.md)

## Run lint and the quick tier, with fewer random cases. STRICT=1 fails on an unexpected skip
## ONLY=test/unit/log runs these comma-separated files or folders instead, at full size
test:
	@$(MAKE) --no-print-directory --jobs=2 build $(if $(ONLY),,lint)
	@$(RUN_TESTS) $(or $(ONLY_PATHS),--tier quick --size quick)

## Run make test, longer tests, the model checking, the crash states and 200 simulated histories
gate: test
	@$(RUN_TESTS) --tier gate

## Run the slow tier
test-slow: build
	@$(RUN_TESTS) --tier slow $(ONLY_PATHS)

## Run lint and all tiers at full size, and check branch coverage
test-all: build $(if $(ONLY),,lint)
	@rm -rf build/coverage
	@$(RUN_TESTS) $(or $(ONLY_PATHS),--coverage build/coverage)
	@$(if $(ONLY),,c8 report)

## Run the long form of every suite, for several hours. It continues after a failure
test-long:
	@$(MAKE) --no-print-directory --keep-going --jobs=1 $(LONG_FORMS)

## Check that unit tests cover every branch of frame parsing and log recovery
coverage: build
	@rm -rf build/coverage
	@$(RUN_TESTS) --coverage build/coverage --coverage-only
	@c8 report

### Code and generated files

## Check formatting and lint rules
lint: $(INSTALLED)
	@biome check --error-on-warnings .

## Format the code, and apply the linter's automatic fixes
fix: $(INSTALLED)
	biome check --write .

## Check lint, types, project rules, generated code and branch coverage. Modifies no tracked file
verify: lint coverage
	@$(RUN_TESTS) rules

## Regenerate the code from the .proto files. Needs protoc. Commit the result
proto: $(INSTALLED)
	$(NODE) client-sdk/account-operations.mjs
	sh client-sdk/proto.sh
	sh rpc/proto.sh
	sh rpc/reflection/descriptors.sh >rpc/reflection/gen/descriptors.ts

## Regenerate docs/reference and the list of metrics. Commit the result
pages: build
	@$(NODE) build/test/rules/pages/pages.js

## Build the manual as a searchable site in build/site. It fails on a broken link
site: deploy/site/node_modules/.installed
	@cd deploy/site && node_modules/.bin/vitepress build

deploy/site/node_modules/.installed: deploy/site/package-lock.json
	cd deploy/site && npm ci --ignore-scripts --no-audit --no-fund
	@touch $@

## Regenerate the models of the Python, Go and Java clients. Commit the result
models: build
	@$(NODE) build/test/rules/models/generate.js

## Build both packages in build/packages. RELEASE_TAG=v1.2.3 first checks the version
pack: $(INSTALLED)
	@version=v$$($(NODE) -p "require('./package.json').version"); test "$${RELEASE_TAG:-$$version}" = "$$version" || \
	  { echo "the tag $$RELEASE_TAG does not match package.json: use $$version, or change the version" >&2; exit 1; }
	@rm -rf build/packages && mkdir -p build/packages
	@npm pack --workspaces --include-workspace-root --loglevel warn --pack-destination build/packages

## Build the packages, the chart and the image in build/packages. Needs Helm and Docker
release: pack
	@helm package deploy/chart --destination build/packages/chart
	@version=$$($(NODE) -p "require('./package.json').version"); \
	  docker build -f deploy/Dockerfile -t ledgerline:$$version . && \
	  docker save --output build/packages/ledgerline-$$version-image.tar ledgerline:$$version

## Delete the build output
clean:
	rm -rf build client-sdk/dist

### Long forms (simulation and model checking)

## Simulate random histories with mixed features, and a thirtieth as many with rolled-back disks:
## SEEDS=15000 SEED=1. WITH=archive,packs selects the histories that have these features
sim: build
	@$(NODE) build/test/simulation/main.js --seeds $(SEEDS) --first $(SEED)$(if $(WITH), --with '$(WITH)')
	@$(NODE) build/test/simulation/main.js --old-copies --seeds $$(($(SEEDS) / 30 + 1)) --first $(SEED)

# A seed has 32 bits, so the ranges repeat after 4,294,967,295 / SEEDS days.
## Run sim on the range of seeds that belongs to today's date
sim-daily: SEED = $(shell echo $$(($(DAY) % (4294967295 / $(SEEDS)) * $(SEEDS) + 1)))
sim-daily: sim

## Minimize a failing seed to a script in test/simulation/scripts: SEED=4711
## BUG=vote-not-synced plants that bug first
shrink: build
	@$(NODE) build/test/simulation/main.js --shrink $(SEED) $(if $(BUG),--bug $(BUG)) $(if $(BEYOND),--beyond)

## Replay simulated traces against the reference model of Raft: SEEDS=200 SEED=1
## FILES='n1.ndjson n2.ndjson' replays a real cluster's. BUGS=1 plants the bugs that it must catch
model: build
	@$(NODE) build/test/checking/model/main.js $(if $(FILES),$(FILES),$(if $(BUGS),--bugs,--seeds $(if $(filter file,$(origin SEEDS)),200,$(SEEDS)) --first $(SEED)))

## Model-check the Raft core in small configurations: STATES=5000000
exhaustive: build
	@$(NODE) --max-old-space-size=16384 build/test/checking/exhaustive/main.js --states $(STATES)

## Recover the log from the states that a crash can leave on disk: N=1000000 SEED=1
## STATE='rotation 17:core:3' reproduces one. SMALL=1 lowers the limits so that all are reached
crash-states: build
	@$(NODE) $(if $(SMALL),--import ./build/test/simulation/small-limits.js) build/test/checking/crash-states/main.js --states $(or $(N),1000000) --first $(SEED) --state '$(STATE)'

## Flip every bit of a 64 KiB log and of its auxiliary files, one at a time
bit-sweep: build
	@LEDGERLINE_SWEEP_KIB=64 $(NODE) --test build/test/checking/crash-states/bit-sweep.gate.test.js

### Long forms (real processes)

## Kill one node, the leader or all nodes under load: CRASH_SECONDS=300
kill-test: build
	@LEDGERLINE_CRASH_SECONDS=$(CRASH_SECONDS) $(NODE) --test build/test/chaos/kill-loop.test.js build/test/processes/kill/journal-records.test.js

## Kill nodes during snapshots, compaction, installation and repair: ROUNDS=100
kill-points-test: build
	@LEDGERLINE_CHAOS_ROUNDS=$(or $(ROUNDS),100) $(NODE) --test build/test/processes/kill/kill-points.test.js

## Run `ledgerline chaos run` with TLS, all workloads and the default faults: DURATION=1h SEED=1
## GATEWAY=1 adds HTTP gateways and their faults. ARCHIVE=1 adds an archive and a final restore
chaos-run: build
	@rm -rf build/chaos-run
	@$(NODE) build/bin/ledgerline.js chaos run --duration $(or $(DURATION),1h) --seed $(SEED) --tls --workload bank,list-append,log $(if $(GATEWAY),--gateway) $(if $(ARCHIVE),--archive) --out build/chaos-run

## Inject power loss and failing system calls on ext4 and xfs. Needs root: N=200 SEED=1
power-cuts: build
	@LEDGERLINE_POWER_CUTS=$(or $(N),200) LEDGERLINE_POWER_CUT_SEED=$(SEED) $(NODE) --test --test-concurrency=1 build/test/processes/real-disk/power-cut.test.js build/test/processes/real-disk/injected-errors.test.js build/test/processes/real-disk/node.test.js

## Kill the instances of views, on PostgreSQL and in random histories: KILLS=100 SEEDS=500 SEED=1
view-test: build
	@LEDGERLINE_VIEW_KILLS=$(or $(KILLS),100) LEDGERLINE_VIEW_SEEDS=$(if $(filter file,$(origin SEEDS)),500,$(SEEDS)) LEDGERLINE_VIEW_SEED=$(SEED) $(NODE) --test --test-concurrency=1 build/test/unit/client-sdk/derive/view-histories.slow.test.js build/test/processes/stores/view.test.js

## Run snapshot retention while nodes are killed and fall far behind: SOAK_SECONDS=3600
soak: build
	@LEDGERLINE_SOAK_SECONDS=$(or $(SOAK_SECONDS),3600) $(NODE) --test build/test/processes/storage/retention.test.js

## Repeatedly replace all five nodes, under load and kill -9: SECONDS=600 SEED=1
replacement-test: build
	@LEDGERLINE_REPLACEMENT_SECONDS=$(or $(SECONDS),600) LEDGERLINE_REPLACEMENT_SEED=$(SEED) $(NODE) --test build/test/processes/cluster/rolling-replacement.test.js

## Upgrade the last release from formats 1 and 5 and roll back, under load: SECONDS=300 SEED=1
upgrade-test: build
	@LEDGERLINE_UPGRADE_SECONDS=$(or $(SECONDS),300) LEDGERLINE_UPGRADE_SEED=$(SEED) $(NODE) --test --test-concurrency=1 build/test/processes/upgrade/upgrade*.test.js

## Upgrade a large ledger under load, replace a node, and resend every key: KEYS=10000000
upgrade-keys-test: build
	@LEDGERLINE_UPGRADE_KEYS=$(or $(KEYS),10000000) $(NODE) --test build/test/processes/upgrade/large-upgrade.test.js

## Run well-behaved clients alongside fifty misbehaving connections: SECONDS=60
bad-clients-test: build
	@LEDGERLINE_STRANGERS_SECONDS=$(or $(SECONDS),60) $(NODE) --test --test-name-pattern 'fifty connections' build/test/processes/cluster/serve.test.js

## Browse a million accounts in the console, in Chromium
console-test: build
	@LEDGERLINE_CONSOLE_ACCOUNTS=1000000 $(NODE) --test --test-name-pattern 'many accounts' build/test/processes/console/console.test.js

## Archive to SeaweedFS under full load, delete all nodes and restore them: SECONDS=120
## Fails if the lag exceeds 10 s, or if the short form of the test misses a planted bug
archive-test: build
	@LEDGERLINE_ARCHIVE_SECONDS=$(or $(SECONDS),120) $(NODE) --test build/test/processes/archive/site-loss.test.js
	@$(NODE) build/test/planted-bugs/site-loss-main.js

## Follow deploy/README.md on a temporary Docker engine. Not part of test-long
compose-test: build
	@$(NODE) --test build/test/processes/compose/compose.scenario.js

## Pack a fresh clone, and install the packages from their files and from a git URL
package-test: build
	@LEDGERLINE_PACKAGES=clone $(NODE) --test build/test/processes/packages/package.test.js

## Test the bundles of `deploy init` on machines with systemd. Not part of test-long
## Needs root, cgroup v1, systemd-nspawn, debootstrap, SeaweedFS, PostgreSQL and NATS
systemd-test: build pack build/release-package-f702801
	@bash test/rigs/systemd.sh up build/packages/ledgerline-[0-9]*.tgz build/release-package-*/*.tgz && \
	  trap 'bash test/rigs/systemd.sh down' EXIT && \
	  bash test/rigs/systemd.sh run $(NODE) --test-reporter=spec build/test/processes/systemd/site.js && \
	  bash test/rigs/systemd.sh run $(NODE) --test-reporter=spec build/test/processes/systemd/restores.scenario.js

# The package of a released commit, built with its own dependencies.
build/release-package-%:
	@work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && git archive $* | tar -x -C "$$work" && \
	  (cd "$$work" && mkdir packed && npm pack --loglevel warn --pack-destination packed) && mkdir -p build && mv "$$work/packed" $@

## Test the chart on three kubelets. Needs root. Not part of test-long
## ONLY=chaos,move selects scenarios of test/processes/kubernetes
kubernetes-test: build
	@$(NODE) build/test/processes/kubernetes/main.js $(ONLY_PATHS)

### Long forms (checks that the tests detect planted bugs)

## Check the simulator, the checkers and the unit tests, and record the seeds that detect the bugs
planted-bugs: build
	@$(NODE) build/test/planted-bugs/main.js
	@$(NODE) --test --test-name-pattern='what unit tests catch' build/test/planted-bugs/bank.test.js
	@$(NODE) --test build/test/checking/*/planted-bugs.test.js build/test/checking/model/scenario-bugs.test.js

## Check that a chaos run detects each bug within two minutes. BUG=hold-captured-twice selects one
chaos-planted-bugs: build
	@$(NODE) build/test/planted-bugs/chaos-main.js $(if $(BUG),--only $(BUG))

## Check that a chaos run passes a Python service and detects its bugs, for five seeds: SEED=1
## BUG=new-key-on-retry selects one. RATE=10 slows the built-in workload, for a busy machine
chaos-service: build
	@$(NODE) build/test/planted-bugs/service-main.js --first $(SEED) $(if $(RATE),--rate $(RATE)) $(if $(BUG),--only $(BUG))

### Benchmarks (test/bench/README.md)

## Throughput, latency, failover, event-loop stalls and CPU use. JSON=FILE saves the results
## ONLY is a list of speed, received, tls, turns, idle, cost, partitions, faults, saturation, profile
bench: build
	@$(NODE) build/test/bench/main.js $(if $(JSON),--json '$(JSON)') $(subst $(comma), ,$(ONLY))

## One workload on Ledgerline, etcd and RabbitMQ, if installed. SHORT=1 is a smoke test
bench-peers: build
	@$(NODE) build/test/bench/peers/main.js $(if $(SHORT),--short) $(if $(JSON),--json '$(JSON)')

## The same payments on Ledgerline and replicated PostgreSQL. SHORT=1 is a smoke test
## ONLY is a list of rows or their prefixes: many, receipts, pairs, merchant, treasury, checkout,
## annotated, transact, http-256, http-batches, and without PostgreSQL partitions, log-bytes,
## steady, instrumented, scoped, tails, jwt, omit-receipts
## ONLY=sizing prints the manual's main tables
## TIGERBEETLE_BIN names a server for the rows tigerbeetle, which need 9 GiB of memory
## QUICK=1 omits PostgreSQL, halves the rounds' duration, and prints the CPU time of each transfer
## AGAINST=COMMIT, or the path of a built checkout, compares two builds in ROUNDS=7 rounds instead.
## Its rows: many, pairs, no-receipts, checkout, annotated, statement, tail, transact, http-1,
## http-256, http-batches, old-sdk, memory, and only if named, large. ACCOUNTS sizes large, and
## TRANSFERS also statement, tail and memory. QUICK=1 has 3 shorter rounds
## PROFILE=DIR writes CPU profiles
bench-transfers: build
	@$(NODE) build/test/bench/transfers/$(if $(AGAINST),builds/main.js $(AGAINST_FLAGS),main.js) $(if $(QUICK),--quick) $(if $(SHORT),--short) $(if $(ONLY),--only '$(ONLY)') $(if $(JSON),--json '$(JSON)')
AGAINST_FLAGS = --against '$(AGAINST)' $(if $(ROUNDS),--rounds $(ROUNDS)) $(if $(ACCOUNTS),--accounts $(ACCOUNTS)) \
  $(if $(TRANSFERS),--transfers $(TRANSFERS)) $(if $(PROFILE),--profile '$(PROFILE)')

## Reads, transact and file jobs, beside PostgreSQL and TigerBeetle. SHORT=1 is a smoke test
## ONLY is a list of rows or their prefixes: balance, lookup, tag, statement, http, transact,
## start-sdk, view-backlog, beside-bulk, large-export, large-resend, large-open, first-listing
## AGAINST=COMMIT, or the path of a built checkout, adds another build. ROUNDS=N applies to all rows
## LARGE=100000 sizes the rows large, and ACCOUNTS=1000000 first-listing. JSON=FILE saves the results
## TIGERBEETLE_BIN names a server, which needs 9 GiB of memory. PEERS=0 omits both other systems
bench-jobs: build
	@$(NODE) build/test/bench/jobs/main.js $(if $(SHORT),--short) $(if $(ONLY),--only '$(ONLY)') $(if $(AGAINST),--against '$(AGAINST)') $(if $(ROUNDS),--rounds $(ROUNDS)) $(if $(LARGE),--large $(LARGE)) $(if $(ACCOUNTS),--accounts $(ACCOUNTS)) $(if $(filter 0,$(PEERS)),--without-peers) $(if $(JSON),--json '$(JSON)')

## Transfers with and without an archive on SeaweedFS, and the archive lag
## FILE=1 archives to a directory instead. SHORT=1 is a smoke test
bench-archive: build
	@$(NODE) build/test/bench/archive.js $(if $(FILE),--file) $(if $(SHORT),--short) $(if $(JSON),--json '$(JSON)')

## Reads of an old archive on SeaweedFS with 30 ms of latency: CHUNKS=10000,100000 ENTRY=1
## ENTRY is the payments in each log entry. ONLY is a list of sheet, statement, tail, verify,
## restore, writers. KEEP=DIR saves the packed ledgers, or reuses them. PACKS=0 does not wait for
## packs. AGAINST=PATH runs the nodes and commands of another built checkout
bench-aged: build
	@$(NODE) build/test/bench/aged/main.js $(if $(CHUNKS),--chunks $(CHUNKS)) $(if $(ENTRY),--entry $(ENTRY)) $(if $(ONLY),--only $(ONLY)) $(if $(KEEP),--keep '$(KEEP)') $(if $(filter 0,$(PACKS)),--without-packs) $(if $(AGAINST),--against '$(AGAINST)')

## Webhooks to a local receiver, with --concurrency 32 and 1. SHORT=1 is a smoke test
## The checkpoint is in PostgreSQL, or with SQLITE=1 in a file, which needs Node.js 22.13
bench-webhook: build
	@$(NODE) build/test/bench/webhook.js $(if $(SQLITE),--sqlite) $(if $(SHORT),--short) $(if $(JSON),--json '$(JSON)')

## Each broker against an ordered webhook and a tail, and memory in an outage
## ONLY=nats,nats_cluster,nats_distant,nats_distant_plain,rabbitmq,kafka. SHORT=1 is a smoke test.
## Kafka needs Node.js 22.22, and the rows of three NATS servers need a current NATS
bench-publish: build
	@$(NODE) build/test/bench/publish.js $(if $(ONLY),--only '$(ONLY)') $(if $(SHORT),--short) $(if $(JSON),--json '$(JSON)')

## Partial refunds against whole reversals, and their memory: ONLY=rate or memory
## PAYMENTS=20000 sizes each measurement. SHORT=1 is a smoke test
bench-refunds: build
	@$(NODE) build/test/bench/refunds.js $(if $(SHORT),--short) $(if $(ONLY),--only $(ONLY)) $(if $(PAYMENTS),--payments $(PAYMENTS))

## Payments with budgets, against plain ones and meter accounts: ROUNDS=6 SECONDS=10
## SHORT=1 is a smoke test
bench-budgets: build
	@$(NODE) build/test/bench/budgets.js $(if $(SHORT),--short) $(if $(ROUNDS),--rounds $(ROUNDS)) $(if $(SECONDS),--seconds $(SECONDS))

## The time and memory of reconcile and its --apply, also with a tenth: TRANSACTIONS=1000000
bench-reconcile: build
	@$(NODE) build/test/bench/reconcile.js $(if $(TRANSACTIONS),--transactions $(TRANSACTIONS))

## An old ledger on a slow disk under overload, beside the last release. NODES=3
## ONLY=steady,resend,overload,bulk,readers BUILDS=released,current,old-client (the released SDK)
## READERS=1 adds heavy readers to every scenario. SHORT=1 is a smoke test
bench-overload: build
	@$(NODE) build/test/bench/overload/main.js $(if $(SHORT),--short) $(if $(READERS),--readers) $(if $(ONLY),--only $(ONLY)) $(if $(BUILDS),--builds $(BUILDS)) $(if $(NODES),--nodes $(NODES))

## An HTTP client against a bare loop, and its memory: CLIENT=python, go or java; ONLY=rate or memory
bench-clients: build
	@$(NODE) build/test/bench/clients.js $(CLIENT) $(ONLY)

## The mirror against COPY in PostgreSQL, its memory and its lag: TRANSFERS=1000000 ROUNDS=3
## Memory is also measured with a tenth of the transfers. SHORT=1 is a smoke test
bench-mirror: build
	@$(NODE) build/test/bench/mirror.js $(if $(SHORT),--short) $(if $(TRANSFERS),--transfers $(TRANSFERS)) $(if $(ROUNDS),--rounds $(ROUNDS)) $(if $(JSON),--json '$(JSON)')

## A large ledger against one of a million transfers: TRANSFERS=100000000 NODES=1 RETENTION=1GiB
## DIR=PATH keeps the large ledger. STEP=fill only fills it, resumably. STEP=measure only measures
## ONLY=size omits the part on tags and value dates, and ONLY=books the rest. SHORT=1 is a smoke test
## ONLY=age compares a large key index with the last release, on 10 GB of disk. RECORDS=N: its size
## PART=node,vote,follower,block,resume selects its parts
## BUILDS=released,current selects the builds, except for the part node
## ONLY=sustained AGAINST=COMMIT compares the CPU time of 48 million transfers in nonstop batches
bench-growth: build
	@$(NODE) build/test/bench/growth/main.js $(if $(SHORT),--short) $(if $(TRANSFERS),--transfers $(TRANSFERS)) $(if $(NODES),--nodes $(NODES)) $(if $(RETENTION),--retention $(RETENTION)) $(if $(DIR),--directory '$(DIR)') $(if $(RECORDS),--records $(RECORDS)) $(if $(PART),--part $(PART)) $(if $(BUILDS),--build $(BUILDS)) $(if $(AGAINST),--against '$(AGAINST)') $(if $(STEP),--step $(STEP)) $(if $(ONLY),--only $(ONLY))

## The log engine against the raw disk: GIB=2
bench-log: build
	@$(NODE) --expose-gc build/test/bench/log.js $(GIB)

## Restart time, snapshots under load, memory and log growth: GIB=2 TRANSACTIONS=10000000
## ONLY is a list of restart, restart-all, snapshot, memory, growth, accounts
## ACCOUNTS=1000000 shortens the last
bench-storage: build
	@$(NODE) build/test/bench/storage.js --gib $(GIB) $(if $(ACCOUNTS),--accounts $(ACCOUNTS)) $(if $(TRANSACTIONS),--transactions $(TRANSACTIONS)) $(if $(ONLY),--only $(ONLY))
