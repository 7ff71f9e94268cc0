package io.millrace.packages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import io.kubernetes.client.openapi.JSON;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The chart by Helm and by Kubernetes' model of its objects; no cluster is needed, and none is asked. */
final class HelmChartTest {
    /** Of the manifests for those without Helm. */
    private static final String[] PLAIN = {"zookeeper.nodes[0].host=zookeeper", "secret.existing=millrace"};
    private static final Path PLAIN_FILE = Path.of("..", "kubernetes", "millrace.yaml");
    private static final String HEADER = """
            # The Helm chart in deploy/helm/millrace, rendered for those without Helm; docs/operate/deploy.md tells what to change. Do not edit it here:
            #   mvn -Pquick -pl deploy/packages -am test -Dtest=HelmChartTest -Dsurefire.failIfNoSpecifiedTests=false -Dkubernetes.write=true
            """;

    @Test
    void helmFindsNothingToCorrect() {
        LintResult result = new Helm(Chart.DIRECTORY).lint().strict().call();
        assertThat(result.isFailed()).as(result.getMessages().toString()).isFalse();
    }

    @Test
    void plainManifestsAreTheRenderedChart() throws IOException {
        String rendered = HEADER
                + Chart.render(PLAIN).replaceAll("(?m)^# Source: .*\n|^ +app.kubernetes.io/managed-by: Helm\n", "");
        if (Boolean.getBoolean("kubernetes.write")) {
            Files.writeString(PLAIN_FILE, rendered);
        }
        assertThat(Files.readString(PLAIN_FILE)).isEqualTo(rendered);
    }

    @ParameterizedTest
    @ValueSource(strings = {"zookeeper.nodes[0].host=zookeeper", "replicas=1",
        "zookeeper.nodes[0].host=zookeeper;shards=2",
        "replicas=1;certificates.secret=tls", "replicas=1;certificates.secret=tls;certificates.required=false",
        "replicas=1;networkPolicy.enabled=false;storage.className=fast;javaOptions=-Xlog:gc;priorityClassName=high"
                + ";image.pullSecrets[0].name=registry;nodeSelector.disk=ssd;podLabels.team=data;podAnnotations.a=b"
                + ";tolerations[0].key=ingest;tolerations[0].operator=Exists;env[0].name=A;env[0].value=b"
                + ";service.annotations.a=b;networkPolicy.clients[0].podSelector.matchLabels.app=web"})
    void kubernetesKnowsEachFieldOfTheObjects(String values) throws ReflectiveOperationException {
        String manifests = Chart
                .render(("secret.data.password=secret;secret.data.interserver-password=secret;" + values).split(";"));
        for (Map<String, Object> object : Chart.objects(manifests)) {
            check(object);
        }
    }

    @Test
    void checkNoticesMisspeltFieldsAndWrongTypes() {
        Map<String, Object> misspelt = Map.of("kind", "StatefulSet", "spec",
                Map.of("serviceName", "a", "selector", Map.of(), "template", Map.of("spec", Map.of("container", 1))));
        assertThatThrownBy(() -> check(misspelt)).hasRootCauseInstanceOf(IllegalArgumentException.class)
                .rootCause()
                .hasMessageContaining("container");
        Map<String, Object> wrong = Map.of("kind", "PodDisruptionBudget", "spec",
                Map.of("selector", Map.of("matchLabels", "millrace")));
        assertThatThrownBy(() -> check(wrong)).isInstanceOf(RuntimeException.class);
    }

    @Test
    void severalNodesWithoutZooKeeperAreRefused() {
        assertThatThrownBy(() -> Chart.render("secret.existing=millrace"))
                .hasMessageContaining("set zookeeper.nodes");
    }

    @Test
    void moreShardsAddStatefulSetsAndChangeNothingElse() {
        List<Map<String, Object>> before = withShards(1);
        for (int shards = 2; shards <= 3; shards++) {
            List<Map<String, Object>> added = new ArrayList<>(withShards(shards));
            assertThat(added).containsAll(before);
            added.removeAll(before);
            assertThat(added).singleElement()
                    .asString()
                    .contains("kind=StatefulSet", "name=millrace-shard" + shards + ",",
                            "{name=MILLRACE_CONFIG_MACROS__SHARD, value=0" + shards + "}");
            before = withShards(shards);
        }
    }

    @Test
    void shardsNeedOneZooKeeperAndNamesOfTheirOwn() {
        assertThatThrownBy(() -> Chart.render("secret.existing=millrace", "replicas=1", "shards=2"))
                .hasMessageContaining("set zookeeper.nodes");
        assertThatThrownBy(
                () -> Chart.render("secret.existing=millrace", "zookeeper.nodes[0].host=zookeeper", "shards=2",
                        "config.macros.shard=02"))
                .hasMessageContaining("must not be 02");
    }

    private static List<Map<String, Object>> withShards(int count) {
        return Chart.objects(
                Chart.render("secret.existing=millrace", "zookeeper.nodes[0].host=zookeeper", "shards=" + count));
    }

    @Test
    void passwordIsRandomAtFirstAndStaysThroughUpgrades() throws IOException {
        try (OneSecretApi _ = new OneSecretApi("")) {
            Object first = Chart.at(Chart.render("replicas=1"), "Secret", "data", "password");
            assertThat(first).asString().hasSize(32);
            assertThat(Chart.at(Chart.render("replicas=1"), "Secret", "data", "password")).isNotEqualTo(first);
        }
        try (OneSecretApi _ = new OneSecretApi("\"password\": \"b2xk\"")) {
            assertThat(Chart.at(Chart.render("replicas=1"), "Secret", "data", "password")).isEqualTo("b2xk");
        }
    }

    @Test
    void misspeltValuesAreRefused() {
        assertThatThrownBy(() -> Chart.render("replicas=1", "secret.existing=millrace", "storage.sise=1Gi"))
                .hasMessageContaining("sise");
    }

    /** By the class that is made from Kubernetes' definition of the object: unknown and missing fields, then the values' types. */
    private static void check(Map<String, Object> object) throws ReflectiveOperationException {
        JsonElement json = new Gson().toJsonTree(object);
        Class<?> model = Class.forName("io.kubernetes.client.openapi.models.V1" + object.get("kind"));
        try {
            model.getMethod("validateJsonElement", JsonElement.class).invoke(null, json);
        } catch (InvocationTargetException e) {
            throw new AssertionError(object.toString(), e);
        }
        Object made = JSON.deserialize(json.toString(), model);
        assertThat(made).isInstanceOf(model);
    }
}
