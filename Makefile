# Every target works on a fresh clone with Node >= 20.19, npm, make and git. Missing dependencies are installed and
# built first. Start with `make demo` and `make test`.

NODE ?= node
# The number of simulation seeds, and the first seed.
SEEDS ?= 5000
SEED ?= 1
# The duration of the long crash test.
CRASH_SECONDS ?= 300
# The log size for the benchmarks that use a large log.
GIB ?= 2
# The state limit of the exhaustive search.
STATES ?= 5000000
# A single crash state to reproduce.
STATE ?=

export PATH := $(CURDIR)/node_modules/.bin:$(PATH)

comma := ,
INSTALLED := node_modules/.installed

.PHONY: build demo dev test test-slow test-all test-long sim shrink model bank crash crash-states exhaustive bit-sweep power-cuts chaos chaos-run chaos-bank chaos-service views soak replacement upgrade-test strangers console-million archive-test bench bench-peers bench-transfers bench-archive bench-growth bench-log bench-storage coverage packages kubernetes-test proto pages verify lint fix clean

build: $(INSTALLED)
	@$(NODE) deploy/build.mjs --all

# Dependencies need no install scripts: every binary that the project uses ships inside its package.
$(INSTALLED): package.json package-lock.json client-sdk/package.json
	npm ci --ignore-scripts --no-audit --no-fund
	@touch $@

# Runs payments against three nodes while killing them, and prints VERDICT PASS or VERDICT FAIL.
demo: build
	@$(NODE) build/bin/ledgerline.js demo

# Runs a local three-node cluster until Ctrl-C.
dev: build
	@$(NODE) build/bin/ledgerline.js dev

# The tests (docs/internals/testing.md). `test` runs the quick tier, `test-slow` the others, and `test-all` both.
# ONLY is a list of files or folders: make test ONLY=test/unit/log. `test` then runs them all, whatever their tier.
# STRICT=1 fails on an unexpected skip.
RUN_TESTS = $(NODE) build/test/run-all.js $(if $(STRICT),--strict)
ONLY_PATHS = $(subst $(comma), ,$(ONLY))

test: build $(if $(ONLY),,lint)
	@$(RUN_TESTS) $(or $(ONLY_PATHS),--tier quick)

test-slow: build $(if $(ONLY),,coverage)
	@$(RUN_TESTS) --tier slow $(ONLY_PATHS)

test-all: build $(if $(ONLY),,lint)
	@rm -rf build/coverage
	@$(RUN_TESTS) $(or $(ONLY_PATHS),--coverage build/coverage)
	@$(if $(ONLY),,c8 report)

# Runs the long form of every suite in turn, for a scheduled job. It continues after a failure, and fails at the end.
LONG_FORMS := sim model bank exhaustive crash-states bit-sweep power-cuts crash chaos chaos-run chaos-bank chaos-service views soak replacement upgrade-test strangers console-million archive-test packages
test-long:
	@$(MAKE) --no-print-directory --keep-going --jobs=1 $(LONG_FORMS)

# Runs the deterministic simulator on new seeds, plus a fifth as many with accounts and a tenth as many with rolled-back
# disks: make sim SEEDS=5000 SEED=1
sim: build
	@$(NODE) build/test/simulation/main.js --seeds $(SEEDS) --first $(SEED)
	@$(NODE) build/test/simulation/main.js --seeds $$(($(SEEDS) / 5 + 1)) --first $$(($(SEED) + 1000000))
	@$(NODE) build/test/simulation/main.js --seeds $$(($(SEEDS) / 5 + 1)) --first $$(($(SEED) + 3000000))
	@$(NODE) build/test/simulation/main.js --seeds $$(($(SEEDS) / 5 + 1)) --first $$(($(SEED) + 4000000))
	@$(NODE) build/test/simulation/main.js --seeds $$(($(SEEDS) / 5 + 1)) --first $$(($(SEED) + 5000000))
	@$(NODE) build/test/simulation/main.js --old-copies --seeds $$(($(SEEDS) / 10 + 1)) --first $(SEED)

# Shrinks a failing seed to a regression script in test/simulation/scripts: make shrink SEED=4711
# To plant a bug from the bank, add for example BUG=vote-not-synced.
shrink: build
	@$(NODE) build/test/simulation/main.js --shrink $(SEED) $(if $(BUG),--bug $(BUG)) $(if $(BEYOND),--beyond)

# Replays simulated traces against the reference model: make model SEEDS=200 SEED=1
# For the traces of a real cluster: make model FILES='n1.ndjson n2.ndjson n3.ndjson'
# For every planted bug that the model must catch: make model BUGS=1
model: build
	@$(NODE) build/test/checking/model/main.js $(if $(FILES),$(FILES),$(if $(BUGS),--bugs,--seeds $(if $(filter file,$(origin SEEDS)),200,$(SEEDS)) --first $(SEED)))

# Checks that every planted bug is still detected, and records the seeds that detect them.
bank: build
	@$(NODE) build/test/planted-bugs/main.js
	@BANK=all $(NODE) --test --test-name-pattern='what unit tests catch' build/test/planted-bugs/bank.test.js
	@BANK=all $(NODE) --test build/test/checking/*/planted-bugs.test.js build/test/checking/model/membership-bugs.test.js

# Real processes under kill -9: make crash CRASH_SECONDS=300.
crash: build
	@LEDGERLINE_CRASH_SECONDS=$(CRASH_SECONDS) $(NODE) --test build/test/chaos/kill-loop.test.js build/test/processes/kill/journal-records.test.js

# Explores the on-disk states that a crash can leave: make crash-states N=1000000 SEED=1
# To reproduce one: make crash-states STATE='rotation 17:core:3'. SMALL=1 lowers the limits so that all are reached.
crash-states: build
	@$(NODE) $(if $(SMALL),--import ./build/test/simulation/small-limits.js) build/test/checking/crash-states/main.js --states $(or $(N),1000000) --first $(SEED) --state '$(STATE)'

# Model-checks the real Raft core exhaustively in small configurations: make exhaustive STATES=5000000
exhaustive: build
	@$(NODE) --max-old-space-size=16384 build/test/checking/exhaustive/main.js --states $(STATES)

# Flips every bit of a 64 KiB log and of its auxiliary files, one at a time.
bit-sweep: build
	@LEDGERLINE_SWEEP_KIB=64 $(NODE) --test build/test/checking/crash-states/bit-sweep.test.js

# Real processes killed during snapshots, compaction, installation and repair: make chaos ROUNDS=100
chaos: build
	@LEDGERLINE_CHAOS_ROUNDS=$(or $(ROUNDS),100) $(NODE) --test build/test/processes/kill/kill-points.test.js

# `ledgerline chaos run` with TLS, all workloads and all faults that need no root: make chaos-run DURATION=1h SEED=1
# GATEWAY=1 sends the bank workload through HTTP gateways, and injects faults into them too.
# ARCHIVE=1 adds an archive with its faults, and ends with a restore.
chaos-run: build
	@rm -rf build/chaos-run
	@$(NODE) build/bin/ledgerline.js chaos run --duration $(or $(DURATION),1h) --seed $(SEED) --tls --workload bank,list-append,log $(if $(GATEWAY),--gateway) $(if $(ARCHIVE),--archive) --out build/chaos-run

# Checks that a chaos run detects each of its planted bugs within two minutes: make chaos-bank BUG=hold-captured-twice
chaos-bank: build
	@$(NODE) build/test/planted-bugs/chaos-main.js $(if $(BUG),--only $(BUG))

# Checks that the default chaos run passes a Python service, and catches each of its planted bugs, for five seeds:
# make chaos-service BUG=new-key-on-retry SEED=1. RATE=10 slows the built-in workload, for a busy machine.
chaos-service: build
	@$(NODE) build/test/planted-bugs/service-main.js --first $(SEED) $(if $(RATE),--rate $(RATE)) $(if $(BUG),--only $(BUG))

# Kills the instances of views, on PostgreSQL and in random histories: make views KILLS=100 SEEDS=500 SEED=1
views: build
	@LEDGERLINE_VIEW_KILLS=$(or $(KILLS),100) LEDGERLINE_VIEW_SEEDS=$(if $(filter file,$(origin SEEDS)),500,$(SEEDS)) LEDGERLINE_VIEW_SEED=$(SEED) $(NODE) --test --test-concurrency=1 build/test/unit/client-sdk/derive/view-histories.test.js build/test/processes/stores/view.test.js

# A soak test with snapshot retention, in which nodes are killed and fall far behind: make soak SOAK_SECONDS=3600
soak: build
	@LEDGERLINE_SOAK_SECONDS=$(or $(SOAK_SECONDS),3600) $(NODE) --test build/test/processes/e2e/retention.test.js

# Repeatedly replaces all nodes of a five-node cluster, under load and kill -9: make replacement SECONDS=600 SEED=1
replacement: build
	@LEDGERLINE_REPLACEMENT_SECONDS=$(or $(SECONDS),600) LEDGERLINE_REPLACEMENT_SEED=$(SEED) $(NODE) --test build/test/processes/e2e/rolling-replacement.test.js

# Repeated rolling upgrades from each release to this build, and rollbacks, under load and kill -9:
# make upgrade-test SECONDS=300 SEED=1
upgrade-test: build
	@LEDGERLINE_UPGRADE_SECONDS=$(or $(SECONDS),300) LEDGERLINE_UPGRADE_SEED=$(SEED) $(NODE) --test build/test/processes/e2e/upgrade.test.js

# Runs well-behaved clients alongside fifty misbehaving connections, on a dedicated cluster: make strangers SECONDS=60
strangers: build
	@LEDGERLINE_STRANGERS_SECONDS=$(or $(SECONDS),60) $(NODE) --test --test-name-pattern 'fifty connections' build/test/processes/e2e/serve.test.js

# Browses a million accounts in the console, in Chromium.
console-million: build
	@LEDGERLINE_CONSOLE_ACCOUNTS=1000000 $(NODE) --test --test-name-pattern 'many accounts' build/test/processes/console/console.test.js

# Archives to SeaweedFS under full load, deletes all nodes and restores them. Reports the peak disk use and the largest
# lag, and fails if the lag exceeds 10 s: make archive-test SECONDS=120
# It then checks that the short form of the test detects its planted bugs.
archive-test: build
	@LEDGERLINE_ARCHIVE_SECONDS=$(or $(SECONDS),120) $(NODE) --test build/test/processes/archive/site-loss.test.js
	@$(NODE) build/test/planted-bugs/site-loss-main.js

# Simulates power loss and failing system calls on real file systems (ext4 and xfs on loop devices). Needs root:
# make power-cuts N=200 SEED=1
power-cuts: build
	@LEDGERLINE_POWER_CUTS=$(or $(N),200) LEDGERLINE_POWER_CUT_SEED=$(SEED) $(NODE) --test --test-concurrency=1 build/test/processes/real-disk/power-cut.test.js build/test/processes/real-disk/injected-errors.test.js build/test/processes/real-disk/node.test.js

# Measures throughput, latency, event-loop stalls, and node CPU use with profiles: make bench ONLY=turns,idle
# ONLY is a list of speed, received, tls, turns, idle, cost, partitions, profile. JSON=FILE also saves the results.
bench: build
	@$(NODE) build/test/bench/main.js $(if $(JSON),--json '$(JSON)') $(subst $(comma), ,$(ONLY))

# Runs one workload on Ledgerline, etcd and RabbitMQ, if installed: docs/performance.md. SHORT=1 is a smoke test.
bench-peers: build
	@$(NODE) build/test/bench/peers/main.js $(if $(SHORT),--short) $(if $(JSON),--json '$(JSON)')

# Runs the same payments on Ledgerline and replicated PostgreSQL: docs/performance.md. SHORT=1 is a smoke test.
# ONLY is a list of rows or their prefixes: many, receipts, pairs, merchant, treasury, checkout, annotated, transact,
# http-256, http-batches, partitions, log-bytes, scoped. The last three need no PostgreSQL.
# QUICK=1 is for tuning. It omits PostgreSQL, halves the rounds' duration, and prints the CPU time of each transfer:
# make bench-transfers QUICK=1 ONLY=pairs-1024,http
bench-transfers: build
	@$(NODE) build/test/bench/transfers/main.js $(if $(QUICK),--quick) $(if $(SHORT),--short) $(if $(ONLY),--only '$(ONLY)') $(if $(JSON),--json '$(JSON)')

# Compares transfers with and without an archive on SeaweedFS, and measures the archive lag. SHORT=1 is a smoke test.
# FILE=1 archives to a directory instead.
bench-archive: build
	@$(NODE) build/test/bench/archive.js $(if $(FILE),--file) $(if $(SHORT),--short) $(if $(JSON),--json '$(JSON)')

# Compares a large ledger with one of a million transfers: make bench-growth TRANSFERS=100000000 NODES=1 RETENTION=1GiB
# SHORT=1 is a smoke test. DIR=PATH keeps the large ledger. STEP=fill only fills it, and can be interrupted and resumed.
# STEP=measure only measures it. ONLY=size omits the second part, on tags and value dates, and ONLY=books the first.
bench-growth: build
	@$(NODE) build/test/bench/growth/main.js $(if $(SHORT),--short) $(if $(TRANSFERS),--transfers $(TRANSFERS)) $(if $(NODES),--nodes $(NODES)) $(if $(RETENTION),--retention $(RETENTION)) $(if $(DIR),--directory '$(DIR)') $(if $(STEP),--step $(STEP)) $(if $(ONLY),--only $(ONLY))

# The log engine alone: make bench-log GIB=2.
bench-log: build
	@$(NODE) --expose-gc build/test/bench/log.js $(GIB)

# Measures restart time, snapshots under load, memory and log growth of running nodes against their targets:
# make bench-storage ONLY=memory GIB=20, or ONLY=growth TRANSACTIONS=10000000
# ONLY is a list of restart, restart-all, snapshot, memory, growth, accounts. ACCOUNTS=1000000 shortens the last.
bench-storage: build
	@$(NODE) build/test/bench/storage.js --gib $(GIB) $(if $(ACCOUNTS),--accounts $(ACCOUNTS)) $(if $(TRANSACTIONS),--transactions $(TRANSACTIONS)) $(if $(ONLY),--only $(ONLY))

# Checks that unit tests cover every branch of frame parsing and log recovery. Part of make verify.
coverage: build
	@rm -rf build/coverage
	@$(RUN_TESTS) --coverage build/coverage --coverage-only
	@c8 report

# Packs the packages in a fresh clone, and installs them from it and from git.
packages: build
	@LEDGERLINE_PACKAGES=clone $(NODE) --test build/test/processes/e2e/package.test.js

# Tests deploy/kubernetes on a temporary Kubernetes cluster. deploy/README.md lists the required programs.
kubernetes-test: build
	@$(NODE) build/test/processes/kubernetes/main.js $(if $(ONLY),--only '$(ONLY)')

# Generates the protobuf code from the .proto files; the result is committed.
proto: $(INSTALLED)
	$(NODE) client-sdk/account-operations.mjs
	sh client-sdk/proto.sh
	sh rpc/proto.sh
	sh rpc/reflection/descriptors.sh >rpc/reflection/gen/descriptors.ts

# Regenerates docs/reference and the list of metrics from the code; the result is committed.
pages: build
	@$(NODE) build/test/rules/pages/pages.js

# Checks formatting, lint, types, house rules, generated code and branch coverage. Modifies no tracked file.
verify: lint coverage
	@$(RUN_TESTS) rules

lint: $(INSTALLED)
	@biome check --error-on-warnings .

fix: $(INSTALLED)
	biome check --write .

clean:
	rm -rf build client-sdk/dist
