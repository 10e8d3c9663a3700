#!/usr/bin/env bash
# Vault 2.0.1: transit's encrypt and decrypt take associated_data, but datakey only warns about it and returns a key.
# That key cannot be decrypted with the same associated data, and can be without any. A client that maps the encryption
# context of AWS's GenerateDataKey to it so writes objects that it cannot read.
set -euo pipefail
work=$(mktemp -d)
trap 'kill "${server:-}" 2> /dev/null; wait; rm -rf "$work"' EXIT
micromamba create -qy -p "$work/env" -c conda-forge vault=2.0.1 > /dev/null
address=127.0.0.1:${PORT:-19481}
export PATH=$work/env/bin:$PATH VAULT_ADDR=http://$address VAULT_TOKEN=root
vault server -dev -dev-no-store-token -dev-root-token-id=root -dev-listen-address="$address" > "$work/log" 2>&1 &
server=$!
for _ in {1..60}; do
  vault secrets enable transit > /dev/null 2>&1 && break
  sleep 1
done
vault write -f transit/keys/k > /dev/null
decrypts() { vault write transit/decrypt/k "$@" > /dev/null 2>&1 && echo yes || echo no; }
try() {
  text=$(vault write -field=ciphertext "$@" associated_data=YQ==)
  echo "with it: $(decrypts ciphertext="$text" associated_data=YQ==), without: $(decrypts ciphertext="$text")"
}
found="encrypt $(try transit/encrypt/k plaintext=YQ==); datakey $(try transit/datakey/plaintext/k)"
echo "Vault 2.0.1 decrypts what was made with associated data: $found"
[ "$found" = "encrypt with it: yes, without: no; datakey with it: no, without: yes" ]
