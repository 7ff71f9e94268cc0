package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.storage.transfer.ClusterSecret;
import io.millrace.storage.transfer.ClusterSecret.Credentials;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The section {@code interserver_http_credentials}: the secret that a node must know to fetch parts. */
final class ClusterSecretSection {
    private static final String NAME = "interserver_http_credentials";

    private ClusterSecretSection() {}

    static ClusterSecret parse(ConfigNode root) {
        return root.child(NAME).map(ClusterSecretSection::secret).orElse(ClusterSecret.NONE);
    }

    private static ClusterSecret secret(ConfigNode section) {
        ConfigKeys.refuseUnknown(NAME + ".", section, Set.of("user", "password", "old", "allow_empty"));
        List<Credentials> credentials = new ArrayList<>();
        credentials.add(credentials(NAME, section));
        for (ConfigNode old : section.all("old")) {
            ConfigKeys.refuseUnknown(NAME + ".old.", old, Set.of("user", "password"));
            credentials.add(credentials(NAME + ".old", old));
        }
        if (credentials.size() > ClusterSecret.MAX_CREDENTIALS) {
            throw new ConfigException(NAME + ".old appears " + (credentials.size() - 1) + " times, but at most "
                    + (ClusterSecret.MAX_CREDENTIALS - 1) + " are allowed. Remove those that no node uses any more");
        }
        return new ClusterSecret(credentials, NodeConfigParser.flag(NAME + ".allow_empty",
                section.value("allow_empty").orElse("false")));
    }

    private static Credentials credentials(String where, ConfigNode node) {
        return new Credentials(required(where, node, "user"), required(where, node, "password"));
    }

    private static String required(String where, ConfigNode node, String key) {
        return node.value(key)
                .filter(text -> !text.isEmpty())
                .orElseThrow(() -> new ConfigException(
                        where + "." + key + " is missing or empty: all nodes need the same user and password"));
    }
}
