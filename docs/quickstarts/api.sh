# shellcheck shell=sh
# Defines `api PATH [CURL_ARGUMENT...]`, which calls one gateway by the rules of docs/retries.md. It needs curl and jq.
# README.md in this folder lists its settings and exit statuses.
api() (
  url=${LEDGERLINE_HTTP:-http://127.0.0.1:7400}$1 key= && shift
  unknown() { printf 'outcome unknown; %s\n' "$1" >&2; exit 3; }
  for argument; do
    case $(printf %s "${argument#-H}" | tr A-Z a-z) in
      idempotency-key:*) key=${argument#*:} && key=${key# } ;;
      @- | -d@-) unknown 'a retry cannot reread standard input: pass the body as an argument or a file' ;;
    esac
  done
  jq -en --arg key "$key" '$key | test("\\A[ -~]{0,64}\\z") and (test("^ | $|^\".*\"$") | not)' >/dev/null ||
    unknown 'use 1 to 64 ASCII characters, unquoted and trimmed; this key may already be paid: resolve it first'
  body=$(mktemp) && trap 'rm -f "$body"' EXIT
  for backoff in 1 2 4 8 last; do
    : >"$body"
    [ -z "${LEDGERLINE_TOKEN_FILE:-}" ] ||
      { LEDGERLINE_TOKEN=$(tr -d '\r\n' <"$LEDGERLINE_TOKEN_FILE") && [ -n "$LEDGERLINE_TOKEN" ]; } ||
      unknown 'put a token into LEDGERLINE_TOKEN_FILE, and repeat it with the same key'
    head=$(curl -q -sS "$url" "$@" -o "$body" -D - -w '%{http_code}' --max-time 15 \
      -H 'Content-Type: application/json' -H "Authorization:${LEDGERLINE_TOKEN:+ Bearer $LEDGERLINE_TOKEN}" \
      ${LEDGERLINE_TLS_CA:+--cacert} ${LEDGERLINE_TLS_CA:+"$LEDGERLINE_TLS_CA"}) || head=0
    http=$(printf '%s\n' "$head" | tail -n 1)
    # Empty unless the response is the gateway's.
    code=$(jq -r --arg key "$key" --arg url "$url" --argjson http "$http" '
      (($url | capture("[?&]partition=(?<n>[0-9]+)").n | tonumber) // 1) as $partition |
      if $http != 200 then select(.status == $http and .type == "urn:ledgerline:error:\(.code)") | .code
      elif $key != "" then select(.key == $key and .partition == $partition and .offset) | "OK"
      else select(.offset or .items or .results or (.kind | IN("committed", "void", "not-yet"))) | "OK"
      end' "$body" 2>/dev/null) || code=
    case $http:$code in
      200:OK) cat "$body" && echo
        jq -e 'all(.results[]?; .ok)' "$body" >/dev/null || unknown 'a transfer of the batch failed: check each result'
        exit 0 ;;
      *:DECLINED | *:VOID) cat "$body" && echo; exit 2 ;;
      *:KEY_REUSED) unknown "the key belongs to a write that may be this payment: $(cat "$body")" ;;
      *:ALREADY_PAID) cat "$body" && echo; exit 4 ;;
      *:WRONG_CLUSTER) break ;;
      *: | 408:* | 429:* | 5??:*) [ $backoff != last ] || break ;;
      *) break ;;
    esac
    sleep "$(printf '%s\n' "$head" | awk -v s=$backoff '
      tolower($1) == "retry-after:" && $2 + 0 > s { s = $2 + 0 } END { print (s > 30 ? 30 : s) }')"
  done
  [ "$code$key" != NOT_FOUND ] || { cat "$body" >&2; exit 1; }
  unknown "correct the cause, and repeat it with the same key: HTTP $http ${code:+$(cat "$body")}"
)
