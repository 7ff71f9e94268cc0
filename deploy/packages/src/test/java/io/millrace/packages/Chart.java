package io.millrace.packages;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.InstallCommand;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.yaml.snakeyaml.Yaml;

/** The Helm chart of {@code deploy}, rendered by Helm. */
final class Chart {
    static final Path DIRECTORY = Path.of("..", "helm", "millrace");
    private static final String KUBERNETES = "1.33.0";

    private Chart() {}

    /** @param values as after {@code --set}, such as {@code replicas=1} */
    static String render(String... values) {
        return renderOver("", values);
    }

    /** @param installed the manifests of what the cluster has */
    static String renderOver(String installed, String... values) {
        TemplateCommand template = new Helm(DIRECTORY).template()
                .withName("millrace")
                .withNamespace("default")
                .withKubeVersion(KUBERNETES);
        for (String value : values) {
            int equals = value.indexOf('=');
            template.set(value.substring(0, equals), value.substring(equals + 1));
        }
        return in(installed, template::call);
    }

    /** What {@code helm install} prints. */
    static String notes(Map<String, String> values) {
        InstallCommand install = new Helm(DIRECTORY).install()
                .withName("millrace")
                .withNamespace("default")
                .withKubeVersion(KUBERNETES)
                .clientOnly()
                .dryRun();
        values.forEach(install::set);
        String output = in("", () -> install.call().getOutput());
        return output.substring(output.indexOf("NOTES:"));
    }

    private static String in(String installed, Supplier<String> helm) {
        try (MockKubernetes _ = new MockKubernetes(objects(installed))) {
            return helm.get();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<Map<String, Object>> objects(String manifests) {
        return StreamSupport.stream(new Yaml().loadAll(manifests).spliterator(), false)
                .map(Chart::map)
                .toList();
    }

    /** What stands at {@code path} in the object of this kind; there must be one. */
    static Object at(String manifests, String kind, Object... path) {
        Object found = objects(manifests).stream()
                .filter(each -> kind.equals(each.get("kind")))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + kind + " in\n" + manifests));
        for (Object step : path) {
            found = step instanceof Integer index ? ((List<?>) found).get(index) : map(found).get(step);
            if (found == null) {
                throw new AssertionError(kind + " has no " + step + " in " + Arrays.toString(path));
            }
        }
        return found;
    }

    @SuppressWarnings("unchecked") // YAML's maps have texts as keys here
    private static Map<String, Object> map(Object node) {
        return (Map<String, Object>) node;
    }
}
