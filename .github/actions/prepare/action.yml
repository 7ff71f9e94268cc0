name: Prepare for the tests
description: Installs JDK 25, Maven, Node.js and micromamba. The scripts in .ci install all other programs.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: '25'
    - uses: actions/setup-node@v6
      with:
        node-version: '22'
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - name: Install Maven
      shell: bash
      run: |
        apt-get update
        DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends maven
    - name: Let root use the repository, which belongs to the runner's user
      shell: bash
      run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
