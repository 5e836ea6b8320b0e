apiVersion: v2
name: ledgerline
description: A replicated double-entry ledger, with its gateways, mirrors, webhooks and publishers
type: application
version: 0.9.0
appVersion: 0.9.0
# The gateway's preStop hook uses the sleep action.
kubeVersion: ">=1.30.0-0"
