name: Install Maven
description: Installs JDK 25 and Maven 3.10.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: '25'
    - name: Let Debian's Maven, which is too old for this build, fetch a new one
      shell: bash
      working-directory: /opt
      env:
        MAVEN_VERSION: 3.10.3
      run: |
        apt-get update
        DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends maven
        mvn --batch-mode --quiet org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy \
          -Dartifact="org.apache.maven:apache-maven:$MAVEN_VERSION:tar.gz:bin" -DoutputDirectory=.
        tar --extract --file "apache-maven-$MAVEN_VERSION-bin.tar.gz"
        echo "$PWD/apache-maven-$MAVEN_VERSION/bin" >>"$GITHUB_PATH"
