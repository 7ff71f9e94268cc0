package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.backup.place.BackupConfig;
import io.millrace.coordination.egress.Egress;
import io.millrace.coordination.egress.ProxyRules;
import io.millrace.database.table.definition.S3Endpoint;
import io.millrace.storage.s3.S3Address;
import io.millrace.storage.s3.S3Login;
import io.millrace.storage.s3.S3Options;
import io.millrace.storage.s3.S3UriStyle;
import io.millrace.values.error.UserException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One disk of {@code storage_configuration}, or one endpoint of the section {@code s3}. Nothing here is refused, because earlier
 * releases started with any value.
 */
record DiskSection(ConfigNode node, ConfigNode macros, Egress egress) {
    static final String KEY = "storage_configuration.disks.";
    static final List<String> TYPE_KEYS = List.of("type", "object_storage_type");
    private static final List<String> S3_KEYS = List.of("endpoint", "access_key_id", "secret_access_key",
            "session_token",
            "region", "use_environment_credentials", "no_sign_request", "uri_style");
    private static final String REQUESTER_PAYS = "requester_pays";
    /** ClickHouse writes {@code s3_} before it in a disk, and not in an endpoint. */
    private static final String CHECK = "check_objects_after_upload";
    private static final Pattern MACRO = Pattern.compile("\\{(\\w+)}");
    /** ClickHouse's replicas keep their copies apart by these. Here all nodes must see the same objects. */
    private static final Set<String> MACROS_OF_ONE_NODE = Set.of("replica", "shard");

    /** By name, in the order of the file. */
    static Map<String, DiskSection> allIn(ConfigNode root) {
        Map<String, DiskSection> disks = new LinkedHashMap<>();
        for (ConfigNode disk : root.section("storage_configuration").section("disks").children()) {
            disks.putIfAbsent(disk.name(), of(disk, root));
        }
        return disks;
    }

    static DiskSection of(ConfigNode disk, ConfigNode root) {
        return new DiskSection(disk, root.section("macros"),
                new Egress(ProxyRules.OF_PROCESS, Optional.of(TlsSection.parse(root).client())));
    }

    /** Those that have an effect on a bucket. */
    Stream<String> bucketKeys() {
        return Stream.concat(S3_KEYS.stream(), optionKeys());
    }

    Stream<String> optionKeys() {
        return Stream.concat(Stream.of(REQUESTER_PAYS, CHECK, "s3_" + CHECK), EncryptionKeys.inForce(node));
    }

    /** @param inherited count for what this section does not ask for */
    S3Options options(S3Options inherited) {
        return new S3Options(egress, EncryptionKeys.parse(node).or(inherited.encryption()),
                inherited.isRequesterPays() || is(REQUESTER_PAYS, "1", "true"),
                inherited.checksUploads() || is(CHECK, "1", "true") || is("s3_" + CHECK, "1", "true"), true, false);
    }

    /** For {@code object_storage}, the type of its store. */
    String type() {
        String type = value("type").orElse("local");
        return type.equals("object_storage") ? value("object_storage_type").orElse(type) : type;
    }

    BackupConfig.Disk bucket(S3Options inherited) {
        Optional<String> id = value("access_key_id");
        Optional<String> secret = value("secret_access_key");
        if (id.isPresent() != secret.isPresent()) {
            return new BackupConfig.UnusableDisk("it must have both access_key_id and secret_access_key, or neither");
        }
        S3Login login;
        if (is("no_sign_request", "1", "true") || (id.isEmpty() && is("use_environment_credentials", "0", "false"))) {
            login = new S3Login.Anonymous();
        } else if (id.isPresent()) {
            login = new S3Login.Keys(id.get(), secret.orElseThrow(), value("session_token").orElse(""));
        } else {
            login = new S3Login.OfEnvironment();
        }
        try {
            S3UriStyle style = S3UriStyle.of("uri_style", value("uri_style").orElse("auto"));
            return new BackupConfig.S3Disk(
                    new S3Endpoint(S3Address.parse(endpoint(), style), login, value("region"), options(inherited)));
        } catch (UserException e) {
            return new BackupConfig.UnusableDisk("its endpoint is not valid: " + e.getMessage());
        }
    }

    private String endpoint() {
        return MACRO.matcher(value("endpoint").orElse(""))
                .replaceAll(macro -> Matcher.quoteReplacement(MACROS_OF_ONE_NODE.contains(macro.group(1)) ? "all"
                        : macros.value(macro.group(1)).orElse(macro.group())));
    }

    private boolean is(String key, String... texts) {
        return value(key).filter(List.of(texts)::contains).isPresent();
    }

    Optional<String> value(String key) {
        return node.texts(key).stream().findFirst();
    }
}
