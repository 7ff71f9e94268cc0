package io.millrace.server.config;

import io.millrace.api.configfile.ConfigNode;
import io.millrace.backup.place.BackupConfig;
import io.millrace.backup.schedule.BackupSchedule;
import io.millrace.catalog.access.AccessConfig;
import io.millrace.catalog.access.ConfiguredProfiles;
import io.millrace.catalog.namedcollection.NamedCollection;
import io.millrace.database.session.DatabaseConfig;
import io.millrace.database.table.definition.AllowedHosts;
import io.millrace.sql.settings.SettingValues;
import io.millrace.storage.replica.MaintenanceLimits;
import io.millrace.storage.transfer.ClusterSecret;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checked configuration of one node.
 *
 * @param nodeName unique in the cluster; also the replica's name
 * @param path the data directory
 * @param formatSchemaPath the directory of schema files
 * @param userFilesPath the directory of the files that dictionaries read
 * @param temporaryPath the directory that queries spill to
 * @param allowedHosts the hosts whose URLs dictionaries may read
 * @param backups where backups may lie
 * @param cold where cold parts may lie
 * @param schedule of backups, if there is one
 * @param oidc whose bearer tokens are trusted
 * @param listenHost address that all ports bind
 * @param advertisedHost host that other nodes reach this one by
 * @param httpPort ClickHouse's HTTP interface; 0 takes a free one
 * @param transferPort parts between nodes; 0 takes a free one
 * @param rpcPort the admin RPC; 0 takes a free one
 * @param zooKeeper where ZooKeeper is, or null for one inside this node
 * @param securePorts which ports speak TLS
 * @param secret what a node must know to fetch parts
 * @param tls which certificates the node shows, and which it trusts
 * @param macros {@code shard}, {@code replica} and any others
 * @param shardWeight the share of new rows that this node's shard takes, if this node states it
 * @param kafka the {@code <kafka>} section as it stands in the file
 * @param registryLogins bearer tokens for schema registries
 * @param profile settings of {@code profiles.default}
 * @param users by name; passwords are never printed
 * @param readsWithoutPolicy whether a user whom no permissive row policy of a table names sees its rows
 * @param http what HTTP's clients may ask for
 * @param hasConsole whether the web console is served
 * @param availability when clients are to use this node
 * @param machine how much of the machine storage and ingestion use
 * @param keepFreeBytes disk space that inserts and fetches leave free
 * @param maxTemporaryBytes what all queries may have in temporary files; 0 for no limit
 * @param ddlTimeout how long DDL waits for the other nodes by default
 * @param prometheus the port for Prometheus alone, if there is one
 * @param merges threads and default settings of merges
 * @param test what only tests of the built distribution ask for
 */
public record NodeConfig(
        String nodeName,
        Path path,
        Path formatSchemaPath,
        Path userFilesPath,
        Path temporaryPath,
        AllowedHosts allowedHosts,
        BackupConfig backups, ColdSection cold,
        Optional<BackupSchedule> schedule,
        Optional<OidcSection> oidc,
        String listenHost,
        String advertisedHost,
        int httpPort,
        int transferPort,
        int rpcPort,
        @Nullable ZooKeeperSection zooKeeper,
        SecurePorts securePorts,
        ClusterSecret secret,
        TlsSection tls,
        Map<String, String> macros,
        OptionalInt shardWeight,
        ConfigNode kafka,
        Map<String, NamedCollection> collections,
        Optional<String> availabilityZone,
        List<RegistryLogin> registryLogins,
        SettingValues profile,
        Map<String, User> users,
        ConfiguredProfiles profiles,
        boolean readsWithoutPolicy,
        ZoneId zone,
        Logger logger,
        HttpLimits http,
        boolean hasConsole,
        Availability availability,
        MachineSection machine,
        long keepFreeBytes,
        long maxTemporaryBytes,
        Duration ddlTimeout,
        Optional<PrometheusSection> prometheus,
        MergeSection merges,
        Test test) {
    public NodeConfig {
        macros = Map.copyOf(macros);
        registryLogins = List.copyOf(registryLogins);
        users = Map.copyOf(users);
    }

    /** This one, with what {@code next} has of the keys that may change while the node runs: see {@link ConfigInForce}. */
    NodeConfig followedBy(NodeConfig next) {
        return new NodeConfig(
                nodeName,
                path,
                formatSchemaPath,
                userFilesPath,
                temporaryPath,
                next.allowedHosts,
                next.backups, cold,
                next.schedule,
                next.oidc,
                listenHost,
                advertisedHost,
                httpPort,
                transferPort,
                rpcPort,
                zooKeeper,
                securePorts,
                next.secret,
                tls,
                macros,
                shardWeight,
                next.kafka,
                next.collections,
                next.availabilityZone,
                next.registryLogins,
                next.profile,
                next.users,
                next.profiles,
                next.readsWithoutPolicy,
                zone,
                next.logger,
                http,
                next.hasConsole,
                next.availability,
                machine,
                keepFreeBytes,
                maxTemporaryBytes,
                ddlTimeout,
                prometheus,
                merges,
                test);
    }

    /**
     * What is logged, and to where.
     *
     * @param level       in SLF4J's words
     * @param errorFile   warnings and errors once more
     * @param isOnConsole also to standard error
     * @param jsonNames   of the fields of JSON lines; empty for plain text
     */
    public record Logger(String level, @Nullable Path file, @Nullable Path errorFile, boolean isOnConsole,
            Map<String, String> jsonNames, Rotation rotation) {
        /** ClickHouse's. */
        public static final Map<String, String> JSON_NAMES = Stream
                .of("date_time", "thread_name", "thread_id", "level", "logger_name", "message")
                .collect(Collectors.toUnmodifiableMap(name -> name, name -> name));

        public Logger {
            jsonNames = Map.copyOf(jsonNames);
        }

        /** Text in a file, or on standard error. */
        public Logger(String level, @Nullable Path file) {
            this(level, file, null, file == null, Map.of(), Rotation.DEFAULT);
        }
    }

    /**
     * When a log begins a new file, and what is left of the old ones.
     *
     * @param maxBytes  of one file
     * @param maxAge    of one file
     * @param keptFiles beside the one that is written
     */
    public record Rotation(long maxBytes, Duration maxAge, int keptFiles) {
        /** By size alone. */
        public static final Rotation DEFAULT = new Rotation(100 << 20, Duration.ofDays(1_000_000), 10);
    }

    /**
     * For tests.
     *
     * @param failpoints whether failpoints can be armed
     * @param maintenance     log maintenance: how often logs are truncated and windows pruned, and what they leave
     * @param armed      what is armed from the start, in the form of NAME=ACTION[@WHEN]; not checked here
     * @param storeQuotaBytes how large the store may become; a write beyond it fails as on a full disk
     */
    public record Test(boolean failpoints, List<String> armed, MaintenanceLimits maintenance, long storeQuotaBytes) {
        /** As in production. */
        public static final Test NONE = new Test(false, List.of(), MaintenanceLimits.DEFAULT, Long.MAX_VALUE);

        public Test {
            armed = List.copyOf(armed);
        }
    }

    @Override
    public String toString() {
        return "NodeConfig[nodeName=" + nodeName + ", path=" + path + ", listenHost=" + listenHost + ", advertisedHost="
                + advertisedHost + ", httpPort=" + httpPort + ", transferPort=" + transferPort + ", rpcPort=" + rpcPort
                + ", securePorts=" + securePorts + ", secret=" + secret + ", zooKeeper=" + zooKeeper + ", macros="
                + macros + ", profile=" + profile + ", users="
                + users.keySet()
                + ", zone=" + zone + ", logger=" + logger + (test.equals(Test.NONE) ? "" : ", test=" + test) + "]";
    }

    /** Whether the port for parts takes every certificate that the ports for clients take, and asks for no secret. */
    public boolean takesClientsForNodes() {
        return securePorts.transfer().isPresent() && secret.allowsNone();
    }

    public AccessConfig access() {
        return new AccessConfig(
                users.entrySet()
                        .stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, user -> user.getValue().identity(user.getKey()))),
                readsWithoutPolicy, oidc.isPresent(), profiles);
    }

    public DatabaseConfig database() {
        return new DatabaseConfig(nodeName, zone, macros, ddlTimeout, profile,
                users.entrySet()
                        .stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, user -> user.getValue().settings())));
    }
}
