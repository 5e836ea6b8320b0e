#!/bin/sh
# Generates gen/ from the .proto files of this folder. Numbers stay numbers: the codecs check their range.
set -eu
cd "$(dirname "$0")"
# Usage: generate NAME [FLAG...]
generate() {
  name=$1
  shift
  npx --no-install pbjs -t static-module -w esm --force-number --null-semantics -r "ledgerline-$name" --no-service --no-typeurl --no-delimited --no-verify --no-convert \
    "$@" --dts -o "gen/$name.js" "$name.proto"
  node ../client-sdk/compact-generated.mjs "gen/$name.js" "gen/$name.d.ts"
}
generate peer --no-create
generate health
