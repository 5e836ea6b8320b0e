#!/bin/sh
# Generates gen/client.js and gen/client.d.ts from client.proto. Numbers stay numbers: the codec checks their range.
set -eu
cd "$(dirname "$0")"
npx --no-install pbjs -t static-module -w esm --force-number --null-semantics --no-service --no-typeurl --no-delimited --no-verify --no-convert \
  --no-create --dts -o gen/client.js client.proto
# For a message without fields, protobufjs-cli 2.7.1 passes the tag to skipType where it needs the field number, so the
# decoder rejects an unknown group.
# The root is private, because another version of the SDK in the same process would replace a shared one with its own.
sed -e 's/skipType(tag & 7, _depth, tag)/skipType(tag \& 7, _depth, tag >>> 3)/' \
  -e 's/^const $root = .*/const $root = {};/' gen/client.js >gen/client.js.new
mv gen/client.js.new gen/client.js
node compact-generated.mjs gen/client.js gen/client.d.ts
