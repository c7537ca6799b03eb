---
# GitLab CI: copy this file to .gitlab-ci.yml and change `variables` (docs/how-to/pipeline.md).
stages: [check, deploy]

variables:
  SERVICE: notes
  APP: apps/notes

workflow:
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"

.python:
  stage: check
  image: python:3.13
  before_script:
    - cd "$APP"

tests:
  extends: .python
  script:
    - pip install --require-hashes -r requirements.lock
    - pip install pytest
    - pip install --no-deps .
    - python -m pytest

# Known vulnerabilities of the dependencies, and insecure code.
scan:
  extends: .python
  script:
    - pip install pip-audit==2.10.1 bandit==1.9.4
    - pip-audit --disable-pip --require-hashes -r requirements.lock
    - bandit -r . --exclude ./tests --severity-level medium

deploy:
  stage: deploy
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  # Your own runner with the shell executor, which has the SSH key. Add the masked and protected variable TANDEM_RECOVERY_KEY to the project;
  # `tandem secrets recovery-key` prints its value.
  tags: [tandem]
  environment: production
  # A running deployment is never cancelled; the next one waits.
  resource_group: production
  interruptible: false
  script:
    - tandem deploy --yes "$SERVICE"

.preview:
  stage: deploy
  tags: [tandem]
  # One after another for each merge request.
  resource_group: preview-$CI_MERGE_REQUEST_IID
  interruptible: false
  # The inventory is that of the main branch. `tandem preview` takes the code from the other one.
  before_script:
    - git fetch --quiet origin "+refs/heads/*:refs/remotes/origin/*"
    - git checkout --quiet --detach "origin/$CI_DEFAULT_BRANCH"

preview:
  extends: .preview
  # Not for forks: their code is not yours.
  rules:
    - if: $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_PROJECT_ID
  environment:
    name: preview/$CI_MERGE_REQUEST_IID
    on_stop: remove preview
  script:
    - tandem preview "$CI_MERGE_REQUEST_SOURCE_BRANCH_NAME" --service "$SERVICE"

# GitLab starts it when the merge request is closed or merged.
remove preview:
  extends: .preview
  rules:
    - if: $CI_MERGE_REQUEST_SOURCE_PROJECT_ID == $CI_PROJECT_ID
      when: manual
      allow_failure: true
  environment:
    name: preview/$CI_MERGE_REQUEST_IID
    action: stop
  script:
    - tandem preview "$CI_MERGE_REQUEST_SOURCE_BRANCH_NAME" --service "$SERVICE" --remove
