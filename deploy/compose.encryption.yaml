# Optional addition to compose.yaml: docs/operating/deployment.md#encryption-at-rest
x-encrypted: &encrypted
  environment: { CONFMAN_ENCRYPTION_KEY_FILE: /etc/confman/encryption-keys }
  # A directory, because the mount of a single file does not follow its replacement.
  volumes: ['${KEY_DIR:?name the directory that has the file encryption-keys}:/etc/confman:ro']

services: { n1: *encrypted, n2: *encrypted, n3: *encrypted }
