package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.coordination.shard.Shard;
import io.millrace.storage.replica.MaintenanceLimits;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Turns a configuration tree into a {@link NodeConfig}; every key is either understood or refused by name. */
public final class NodeConfigParser {
    private static final Set<String> KEYS = Set.of(
            "access_control_improvements",
            "background_pool_size",
            "block_cache_size",
            "custom_settings_prefixes",
            "display_name",
            "distributed_ddl",
            "enable_console",
            "format_schema_path",
            "http_port",
            "https_port",
            "include_from",
            "ingest_pool_size", "kafka_commits_per_second", "kafka_key_index_size",
            "interserver_http_credentials",
            "interserver_http_host",
            "interserver_http_port",
            "interserver_https_host",
            "interserver_https_port",
            "kafka",
            "named_collections",
            "placement",
            "keep_alive_timeout",
            "listen_host",
            "logger",
            "macros",
            "max_concurrent_queries",
            "max_connections",
            "merge_tree",
            "max_partition_size_to_drop",
            "max_table_size_to_drop",
            "oidc",
            "openSSL",
            "path",
            "profiles",
            "prometheus",
            "ready_missing_parts",
            "remote_url_allow_hosts",
            "rpc_port",
            "rpc_secure",
            "schema_registries",
            "scrub_bytes_per_second",
            "shard_weight",
            "shutdown_handover",
            "shutdown_wait_unfinished",
            "tcp_port",
            "tcp_port_secure",
            "test",
            "timezone",
            "tmp_path",
            "user_directories",
            "user_files_path",
            "users",
            "users_config",
            "zookeeper");

    private NodeConfigParser() {}

    /** @throws ConfigException naming the key at fault and what it may be */
    public static NodeConfig parse(ConfigNode root) {
        ConfigKeys.refuseUnknown("", root, KEYS);
        Map<String, String> macros = new LinkedHashMap<>();
        root.section("macros").children().forEach(macro -> macros.put(macro.name(), macro.text()));
        String name = nodeName(root, macros);
        macros.putIfAbsent("shard", "01");
        macros.putIfAbsent("replica", name);
        String listenHost = listenHost(root);
        UsersSection users = UsersSection.parse(root);
        Path path = dataPath(root);
        return new NodeConfig(
                name,
                path,
                directory(root, "format_schema_path", path.resolve("format_schemas")),
                directory(root, "user_files_path", path.resolve("user_files")),
                directory(root, "tmp_path", path.resolve("tmp")),
                AllowedHostsSection.parse(root),
                BackupSection.parse(root).config(), ColdSection.parse(root),
                ScheduleSection.parse(root),
                OidcSection.parse(root),
                listenHost,
                root.value("interserver_http_host").orElseGet(() -> advertised(listenHost)),
                port(root, "http_port", 8123),
                port(root, "interserver_http_port", TcpPorts.USUAL_TRANSFER_PORT),
                port(root, "rpc_port", TcpPorts.USUAL_RPC_PORT),
                ZooKeeperSection.parse(root).orElse(null),
                SecurePorts.parse(root),
                ClusterSecretSection.parse(root),
                TlsSection.parse(root),
                macros,
                shardWeight(root),
                root.section("kafka"),
                CollectionsSection.parse(root),
                availabilityZone(root),
                RegistryLogin.parse(root),
                DropLimitKeys.parse(root).under(users.defaultProfile()),
                users.users(),
                users.profiles(DropLimitKeys.parse(root).defaults()),
                UserGrants.readsWithoutPolicy(root),
                zone(root),
                LoggerSection.parse(root),
                HttpLimits.parse(root, users.defaultProfile()),
                flag("enable_console", root.value("enable_console").orElse("true")),
                Availability.parse(root),
                MachineSection.parse(root),
                StorageSection.keepFreeBytes(root),
                StorageSection.maxTemporaryBytes(root),
                ddlTimeout(root),
                PrometheusSection.parse(root),
                MergeSection.parse(root),
                test(root));
    }

    static Path dataPath(ConfigNode root) {
        return directory(root, "path", Path.of("data"));
    }

    private static OptionalInt shardWeight(ConfigNode root) {
        String text = root.value("shard_weight").orElse(null);
        if (text == null) {
            return OptionalInt.empty();
        }
        if (!text.matches("[1-9][0-9]{0,8}") || Integer.parseInt(text) > Shard.MAX_WEIGHT) {
            throw new ConfigException(
                    "shard_weight is '" + text + "', but must be a whole number from 1 to " + Shard.MAX_WEIGHT);
        }
        return OptionalInt.of(Integer.parseInt(text));
    }

    private static Path directory(ConfigNode root, String key, Path otherwise) {
        return root.value(key).map(Path::of).orElse(otherwise).toAbsolutePath().normalize();
    }

    private static String nodeName(ConfigNode root, Map<String, String> macros) {
        String name = root.value("display_name").orElse(macros.getOrDefault("replica", ""));
        if (name.isEmpty()) {
            name = hostName();
        }
        if (!name.matches("[A-Za-z0-9._-]{1,100}")) {
            throw new ConfigException("display_name is '" + name
                    + "', but a node's name may only have letters, digits, '.', '_' and '-', 100 at most");
        }
        return name;
    }

    /** ClickHouse's files name one address for IPv4 and one for IPv6: everywhere, or this machine alone. */
    private static String listenHost(ConfigNode root) {
        List<String> hosts = root.all("listen_host").stream().map(ConfigNode::text).distinct().toList();
        if (hosts.size() <= 1) {
            return hosts.isEmpty() ? "127.0.0.1" : hosts.getFirst();
        }
        if (Set.of("::", "0.0.0.0").containsAll(hosts)) {
            return "0.0.0.0"; // also where there is no IPv6
        }
        if (Set.of("::1", "127.0.0.1", "localhost").containsAll(hosts)) {
            return "127.0.0.1";
        }
        throw new ConfigException("listen_host is given as " + String.join(" and ", hosts)
                + "; the node listens on one address, '0.0.0.0' or '::' for all");
    }

    private static String hostName() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            throw new ConfigException("This host has no name that resolves; set display_name in the configuration", e);
        }
    }

    private static String advertised(String listenHost) {
        boolean everywhere = listenHost.equals("0.0.0.0") || listenHost.equals("::");
        return everywhere ? hostName() : listenHost;
    }

    private static ZoneId zone(ConfigNode root) {
        String id = root.value("timezone").orElse("UTC");
        try {
            return ZoneId.of(id);
        } catch (DateTimeException e) {
            throw new ConfigException(
                    "timezone is '" + id + "', which is not a known time zone; use a name like Europe/Berlin",
                    e);
        }
    }

    private static Duration ddlTimeout(ConfigNode root) {
        ConfigKeys.refuseUnknown("distributed_ddl.", root.section("distributed_ddl"), Set.of("task_timeout"));
        return Duration.ofSeconds(number(root, "distributed_ddl.task_timeout", 180, 1, 86_400));
    }

    private static NodeConfig.Test test(ConfigNode root) {
        ConfigNode section = root.section("test");
        ConfigKeys.refuseUnknown("test.", section, Set.of("failpoints", "arm", "chore_interval_ms",
                "kept_entries", "max_hashes", "store_quota_bytes"));
        String text = section.value("failpoints").orElse("false");
        boolean isOn = switch (text) {
            case "true" -> true;
            case "false" -> false;
            default ->
                throw new ConfigException("test.failpoints is '" + text + "', but must be true or false");
        };
        List<String> armed = section.all("arm").stream().map(ConfigNode::text).toList();
        if (!isOn && !armed.isEmpty()) {
            throw new ConfigException("test.arm needs test.failpoints to be true; on a node that is not for tests,"
                    + " remove the section test");
        }
        MaintenanceLimits usual = MaintenanceLimits.DEFAULT;
        MaintenanceLimits maintenance = new MaintenanceLimits(
                Duration.ofMillis(number(root, "test.chore_interval_ms", usual.interval().toMillis(), 10, 3_600_000)),
                (int) number(root, "test.kept_entries", usual.keptEntries(), 0, 1_000_000),
                section.value("kept_entries").isPresent() ? Duration.ZERO : usual.keptTime(),
                (int) number(root, "test.max_hashes", usual.maxHashes(), 1, 1_000_000));
        long quotaBytes = number(root, "test.store_quota_bytes", Long.MAX_VALUE, 1 << 20, Long.MAX_VALUE);
        return new NodeConfig.Test(isOn, armed, maintenance, quotaBytes);
    }

    private static int port(ConfigNode root, String key, int defaultPort) {
        return (int) number(root, key, defaultPort, 0, 65535);
    }

    /** The number at a key such as {@code test.max_hashes}, or the usual one if the key is missing. */
    static long number(ConfigNode root, String key, long usual, long min, long max) {
        String text = root.at(key);
        return text == null ? usual : number(key, text, min, max);
    }

    /** @throws ConfigException unless it is one of ClickHouse's words for yes and no */
    static boolean flag(String key, String text) {
        return switch (text) {
            case "1", "true" -> true;
            case "0", "false" -> false;
            default -> throw new ConfigException(key + " is '" + text + "', but must be 1 or 0");
        };
    }

    /** @throws ConfigException unless it is one from {@code min} to {@code max} */
    static long number(String key, String text, long min, long max) {
        try {
            long value = Long.parseLong(text.strip());
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            throw new ConfigException(key + " is '" + text + "', but must be a whole number from " + min + " to " + max,
                    e);
        }
        throw new ConfigException(key + " is " + text + ", but must be from " + min + " to " + max);
    }

    private static Optional<String> availabilityZone(ConfigNode root) {
        ConfigNode placement = root.section("placement");
        ConfigKeys.refuseUnknown("placement.", placement, Set.of("availability_zone"));
        return placement.value("availability_zone").filter(zone -> !zone.isEmpty());
    }
}
