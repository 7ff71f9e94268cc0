package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.api.configfile.ConfigNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The current configuration. Code that needs a reloadable value reads it each time, or subscribes with {@link #follow}. Any thread; one
 * {@link #reload} at a time.
 */
public final class ConfigInForce implements Supplier<NodeConfig> {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigInForce.class);

    /** Read anew while the node runs. All other keys hold from its start to its end. */
    private static final Set<String> RELOADED = Set.of(
            "access_control_improvements",
            "backups",
            "custom_settings_prefixes",
            "enable_console",
            "include_from",
            "interserver_http_credentials",
            "kafka",
            "logger",
            "max_partition_size_to_drop",
            "max_table_size_to_drop",
            "named_collections",
            "oidc",
            "placement",
            "profiles",
            "ready_missing_parts",
            "remote_url_allow_hosts",
            "s3",
            "schema_registries",
            "shutdown_handover",
            "shutdown_wait_unfinished",
            "user_directories",
            "users",
            "users_config");

    /** What tables of Kafka take from the default profile when the node starts. */
    private static final Set<String> OF_KAFKA_TABLES = Set.of(
            "profiles.default.kafka_disable_num_consumers_limit",
            "profiles.default.stream_flush_interval_ms",
            "profiles.default.stream_poll_timeout_ms");
    /** Adds its warnings to the set. */
    private final Function<Set<String>, ConfigNode> files;
    private final Set<String> warningsAtStart = new LinkedHashSet<>();
    private final ConfigNode atStart;
    private final List<Function<NodeConfig, Runnable>> followers = new CopyOnWriteArrayList<>();
    /** What {@link #config} was made of. Guarded by this. */
    private ConfigNode read;
    private volatile NodeConfig config;

    /**
     * What a reload has changed, as keys such as {@code logger.level}.
     *
     * @param now        in force from now on
     * @param atNextStart changed since the node was started, and in force when it is started again
     */
    public record Reloaded(List<String> now, List<String> atNextStart) {
        public Reloaded {
            now = List.copyOf(now);
            atNextStart = List.copyOf(atNextStart);
        }
    }

    /**
     * Reads the configuration of the start.
     *
     * @param files reads and merges the files, over which {@link EnvironmentKeys} lie
     * @throws ConfigException it cannot be used; says why
     */
    public ConfigInForce(Supplier<ConfigNode> files) {
        this(files, System.getenv());
    }

    ConfigInForce(Supplier<ConfigNode> files, Map<String, String> environment) {
        this(_ -> files.get(), environment);
    }

    /** Reads this file and those that go with it, and throws as the constructor. */
    public static ConfigInForce of(Path main) {
        return new ConfigInForce(warnings -> ConfigFiles.load(main, warnings), System.getenv());
    }

    private ConfigInForce(Function<Set<String>, ConfigNode> files, Map<String, String> environment) {
        this.files = warnings -> EnvironmentKeys.over(files.apply(warnings), environment);
        this.atStart = this.files.apply(warningsAtStart);
        this.read = atStart;
        this.config = NodeConfigParser.parse(atStart);
    }

    @Override
    public NodeConfig get() {
        return config;
    }

    /** The users that may log in now, by name. */
    public Map<String, User> users() {
        return config.users();
    }

    /** As read at the start. */
    public ConfigNode atStart() {
        return atStart;
    }

    /** The warnings about keys without effect at the start. A reload logs its own. */
    public List<String> warningsAtStart() {
        return List.copyOf(warningsAtStart);
    }

    /**
     * Calls {@code follower} at each reload, changed or not, since files that the configuration names may have changed. It throws a
     * {@link ConfigException} to reject the new configuration, or returns the action that applies it, which must not fail. No action runs
     * before all followers have accepted.
     */
    public void follow(Function<NodeConfig, Runnable> follower) {
        followers.add(follower);
    }

    /** The action forgets the followers that come after this call. */
    public Runnable markFollowers() {
        List<Function<NodeConfig, Runnable>> before = List.copyOf(followers);
        return () -> followers.retainAll(before);
    }

    /**
     * Reads the files again, and puts in force what may change while the node runs.
     *
     * @throws ConfigException they cannot be used; says why, and nothing has changed
     */
    public synchronized Reloaded reload() {
        Set<String> warnings = new LinkedHashSet<>();
        ConfigNode root = files.apply(warnings);
        warnings.forEach(warning -> LOG.warn("In the configuration, {}", warning));
        NodeConfig next = config.followedBy(NodeConfigParser.parse(root));
        List<Runnable> steps = new ArrayList<>();
        followers.forEach(follower -> steps.add(follower.apply(next)));
        Reloaded reloaded = new Reloaded(
                root.changesFrom(read).stream().filter(ConfigInForce::isReloaded).toList(),
                root.changesFrom(atStart)
                        .stream()
                        .filter(key -> !isReloaded(key) && !ConfigKeys.isWithoutEffect(key))
                        .toList());
        read = root;
        config = next;
        steps.forEach(Runnable::run);
        LOG.info("The configuration was reloaded. Changed: {}",
                reloaded.now().isEmpty() ? "nothing" : String.join(", ", reloaded.now()));
        if (!reloaded.atNextStart().isEmpty()) {
            LOG.warn("These changed keys take effect after a restart: {}",
                    String.join(", ", reloaded.atNextStart()));
        }
        return reloaded;
    }

    private static boolean isReloaded(String key) {
        return RELOADED.contains(key.replaceFirst("\\..*", "")) && !HttpLimits.isOfProfile(key)
                && !OF_KAFKA_TABLES.contains(key);
    }
}
