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
import org.junit.jupiter.params.provider.CsvSource;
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
        "zookeeper.nodes[0].host=zookeeper;shards=2", "shards=2;certificates.secret=tls",
        "replicas=1;certificates.secret=tls", "replicas=1;certificates.secret=tls;certificates.required=false",
        "replicas=1;networkPolicy.enabled=false;storage.className=fast;javaOptions=-Xlog:gc;priorityClassName=high"
                + ";image.pullSecrets[0].name=registry;nodeSelector.disk=ssd;podLabels.team=data;podAnnotations.a=b"
                + ";tolerations[0].key=ingest;tolerations[0].operator=Exists;env[0].name=A;env[0].value=b"
                + ";serviceAccount.create=true;serviceAccount.annotations.a=b"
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
    void thePodsRunZooKeeperIfNoEnsembleIsNamed() {
        String three = Chart.render("replicas=4");
        assertThat(config(three)).contains("server_id: auto", "secure: false", "millrace-2.millrace-nodes.default.svc")
                .doesNotContain("millrace-3.");
        assertThat(three).contains("MILLRACE_OTHER_MEMORY", "containerPort: 2183");
        assertThat(config(Chart.render("certificates.secret=tls"))).contains("  secure: true");
        assertThat(config(Chart.render("replicas=2"))).contains("millrace-0.").doesNotContain("millrace-1.");
        assertThat(config(Chart.render("replicas=1", "shards=2"))).contains("server_id: auto", "millrace-0.");
        assertThat(config(Chart.render("replicas=1"))).doesNotContain("zookeeper");
        assertThat(Chart.render(PLAIN)).doesNotContain("server_id", "MILLRACE_OTHER_MEMORY");
        assertThat(Chart.render("config.zookeeper.node.host=outside")).doesNotContain("server_id");
    }

    @Test
    void anUpgradeKeepsTheNumberOfZooKeeperServers() {
        String one = Chart.render("replicas=2");
        assertThat(config(Chart.renderOver(one, "replicas=3"))).isEqualTo(config(one));
        assertThat(config(Chart.renderOver(one, "replicas=3", "zookeeper.servers=3"))).contains("millrace-2.");
        String three = Chart.render("replicas=3");
        assertThat(config(Chart.renderOver(three, "replicas=0"))).isEqualTo(config(three));
        assertThatThrownBy(() -> Chart.renderOver(three, "replicas=2")).hasMessageContaining("must be at least 3");
    }

    private static String config(String manifests) {
        return Chart.at(manifests, "ConfigMap", "data", "config.yaml").toString();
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
    void shardsNeedNamesOfTheirOwn() {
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
    void passwordIsRandomAtFirstAndStaysThroughUpgrades() {
        String installed = Chart.render("replicas=1");
        Object first = Chart.at(installed, "Secret", "data", "password");
        assertThat(first).asString().hasSize(32);
        assertThat(Chart.at(Chart.render("replicas=1"), "Secret", "data", "password")).isNotEqualTo(first);
        assertThat(Chart.at(Chart.renderOver(installed, "replicas=1"), "Secret", "data", "password")).isEqualTo(first);
    }

    @Test
    void podsGetTheServiceAccount() {
        assertThat(Chart.render("replicas=1")).doesNotContain("serviceAccountName", "kind: ServiceAccount");
        assertThat(Chart.render("replicas=1", "serviceAccount.name=ours")).contains("serviceAccountName: \"ours\"")
                .doesNotContain("kind: ServiceAccount");
        String created = Chart.render("replicas=1", "serviceAccount.create=true", "serviceAccount.annotations.role=r");
        assertThat(Chart.at(created, "ServiceAccount", "metadata", "annotations", "role")).isEqualTo("r");
        assertThat(Chart.at(created, "StatefulSet", "spec", "template", "spec", "serviceAccountName"))
                .isEqualTo(Chart.at(created, "ServiceAccount", "metadata", "name"));
        assertThatThrownBy(() -> Chart.render("replicas=1", "serviceAccount.annotations.role=r"))
                .hasMessageContaining("serviceAccount.create=true");
    }

    @ParameterizedTest
    @ValueSource(strings = {"storage.size=200Gi", "storage.size=100G", "storage.className=fast",
        "storage.accessMode=ReadWriteOncePod"})
    void anUpgradeThatChangesTheVolumeClaimIsRefused(String change) {
        String installed = Chart.render("replicas=1");
        assertThatThrownBy(() -> Chart.renderOver(installed, "replicas=1", change))
                .hasMessageContainingAll("storage.size=100Gi", "--cascade=orphan");
    }

    /** Kubernetes stores a quantity in its canonical form. */
    @ParameterizedTest
    @CsvSource({"1024Gi,1Ti", "0.5Ti,512Gi", "1000G,1T", "1.1Gi,1181116006400m"})
    void anotherSpellingOfTheSizeIsNoChange(String given, String stored) {
        String[] values = {"replicas=1", "storage.className=fast", "storage.size=" + given};
        String installed = Chart.render(values);
        assertThat(Chart.renderOver(installed.replace("storage: " + given, "storage: " + stored), values))
                .isEqualTo(installed);
    }

    @Test
    void aShardLeavesTheReleaseOnlyIfThatIsConfirmed() {
        String zooKeeper = "zookeeper.nodes[0].host=zookeeper";
        String installed = Chart.render(zooKeeper, "shards=3");
        assertThat(Chart.renderOver(installed, zooKeeper, "shards=3")).isEqualTo(installed);
        assertThatThrownBy(() -> Chart.renderOver(installed, zooKeeper))
                .hasMessageContainingAll("millrace-shard2", "shrinkTo=1");
        assertThatThrownBy(() -> Chart.renderOver(installed, zooKeeper, "shrinkTo=2"))
                .hasMessageContaining("millrace-shard2");
        assertThat(Chart.renderOver(installed, zooKeeper, "shards=2", "shrinkTo=2")).doesNotContain("millrace-shard3");
        assertThat(Chart.renderOver(installed.replace("instance: millrace", "instance: other"), zooKeeper))
                .as("a namesake of another release")
                .doesNotContain("millrace-shard2");
    }

    @Test
    void helmIsToldToKeepTheLaterShards() {
        assertThat(withShards(3)).filteredOn(each -> each.toString().contains("helm.sh/resource-policy=keep"))
                .extracting(each -> String.valueOf(each.get("metadata")))
                .satisfiesExactly(second -> assertThat(second).contains("name=millrace-shard2"),
                        third -> assertThat(third).contains("name=millrace-shard3"));
    }

    @Test
    void theNotesWarnOfTheDefaultRoot() {
        String host = "zookeeper.nodes[0].host";
        assertThat(Chart.notes(Map.of(host, "zookeeper"))).contains("--set zookeeper.root=");
        assertThat(Chart.notes(Map.of(host, "zookeeper", "zookeeper.root", "/ours"))).doesNotContain("zookeeper.root");
        assertThat(Chart.notes(Map.of("replicas", "1"))).doesNotContain("zookeeper.root");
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
