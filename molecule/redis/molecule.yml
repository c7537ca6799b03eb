---
scenario:
  test_sequence: [destroy, syntax, create, prepare, check, converge, idempotence, side_effect, verify, destroy]
