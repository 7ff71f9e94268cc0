package io.millrace.server.zkrecovery;

import io.millrace.coordination.embedded.EmbeddedZooKeeper;
import io.millrace.coordination.time.Ticker;
import io.millrace.coordination.znode.Znodes;
import io.millrace.coordination.zookeeper.CuratorZnodes;
import io.millrace.coordination.zookeeper.ZooKeeperConfig;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The ZooKeeper that a cluster moves from. It is accessed with the identity and the certificates of the new one. */
record FormerZooKeeper(Znodes znodes, String text, Optional<EmbeddedZooKeeper> server) implements AutoCloseable {
    private static final Pattern PLACE = Pattern.compile("([^/]+)?((?:/[^\\s/]+)+)?");

    static FormerZooKeeper open(String given, ZkRecoveryNode node) {
        if (given.equals("embedded")) {
            return embedded(node);
        }
        ZooKeeperConfig config = parse(given, node.zooKeeper());
        return new FormerZooKeeper(CuratorZnodes.connect(config, Ticker.SYSTEM), text(config), Optional.empty());
    }

    /** Settings that are not given are taken from the new ZooKeeper's configuration. */
    static ZooKeeperConfig parse(String given, ZooKeeperConfig next) {
        Matcher place = PLACE.matcher(given);
        if (!place.matches() || (place.group(1) != null
                && !Stream.of(place.group(1).split(",", -1)).allMatch(ZkRecoveryRequest::isAddress))) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "--from is '" + given + "'; write HOST:PORT[,HOST:PORT...][/ROOT], /ROOT or embedded");
        }
        return new ZooKeeperConfig(Optional.ofNullable(place.group(1)).orElse(next.connectString()),
                Optional.ofNullable(place.group(2)).orElse(next.basePath()), next.sessionTimeout(),
                next.operationTimeout(), next.access().toOtherServers(),
                next.maxRequestBytes());
    }

    static String text(ZooKeeperConfig config) {
        return "ZooKeeper at " + config.connectString() + " (root " + config.basePath() + ")";
    }

    static Path embeddedDirectory(ZkRecoveryNode node) {
        return node.config().path().resolve("zookeeper");
    }

    private static FormerZooKeeper embedded(ZkRecoveryNode node) {
        Path directory = embeddedDirectory(node);
        if (node.config().zooKeeper() == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Node " + node.name() + " still runs its embedded ZooKeeper. Name the new one in the"
                            + " section zookeeper of its configuration, restart it, and run the command again");
        }
        if (!Files.isDirectory(directory)) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS,
                    "Node " + node.name() + " has had no embedded ZooKeeper: there is no " + directory);
        }
        try {
            EmbeddedZooKeeper server = EmbeddedZooKeeper.start(directory, "127.0.0.1", 0);
            return new FormerZooKeeper(CuratorZnodes.connect(ZooKeeperConfig.of(server.connectString()), Ticker.SYSTEM),
                    "the embedded ZooKeeper in " + directory, Optional.of(server));
        } catch (IOException e) {
            throw new UserException(ErrorCode.KEEPER_EXCEPTION,
                    "The embedded ZooKeeper in " + directory + " cannot start: " + e.getMessage()
                            + ". Without --from, the recovery uses the disks alone",
                    e);
        }
    }

    @Override
    public void close() {
        znodes.close();
        server.ifPresent(EmbeddedZooKeeper::close);
    }
}
