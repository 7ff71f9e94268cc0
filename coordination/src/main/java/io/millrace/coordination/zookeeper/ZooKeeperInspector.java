package io.millrace.coordination.zookeeper;

import io.millrace.coordination.znode.SessionState;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.data.Stat;

/** Reads details of the znodes and the connection, for people. For any thread. */
public final class ZooKeeperInspector {
    /** The client names its server only in its description. */
    private static final Pattern SERVER = Pattern.compile("remoteserver:([^/ ]*)/(\\S+):(\\d+) ");

    /** The fields are named as in ZooKeeper. */
    public record Details(String text, long czxid, long mzxid, long ctimeMs, long mtimeMs, int version, int cversion,
            int aversion, long ephemeralOwner, int dataLength, int numChildren, long pzxid) {}

    /**
     * @param host  empty without a connection
     * @param index of the server in the configuration; -1 if unknown
     */
    public record Connection(String host, int port, int index, long sessionId, boolean isExpired, int sessionTimeoutMs,
            Instant connectedAt, Duration sessionAge) {}

    private record Session(long id, Instant startedAt, Instant connectedAt) {}

    private final CuratorZnodes znodes;
    private final List<String> servers;
    private final InstantSource clock;
    private Session session;

    /** Make it right after connecting: it notes the times from then on. */
    public ZooKeeperInspector(CuratorZnodes znodes, String connectString, InstantSource clock) {
        this.znodes = znodes;
        this.servers = List.of(connectString.split(",", -1));
        this.clock = clock;
        this.session = new Session(znodes.sessionId(), clock.instant(), clock.instant());
        znodes.addSessionListener(state -> {
            if (state.isConnected()) {
                connected(znodes.sessionId());
            }
        });
    }

    private synchronized void connected(long id) {
        session = new Session(id, id == session.id() ? session.startedAt() : clock.instant(), clock.instant());
    }

    private synchronized Session session() {
        return session;
    }

    /** @throws IllegalArgumentException it is not a valid path; {@code ..} is not valid, so no path leaves the cluster's root */
    public List<String> children(String path) {
        PathUtils.validatePath(path);
        return znodes.children(path).stream().sorted().toList();
    }

    public Optional<Details> read(String path) {
        return znodes.reading(path, zooKeeper -> {
            Stat stat = new Stat();
            try {
                byte[] data = zooKeeper.getData(znodes.path(path), false, stat);
                return Optional.of(new Details(data == null ? "" : new String(data, StandardCharsets.UTF_8),
                        stat.getCzxid(), stat.getMzxid(), stat.getCtime(), stat.getMtime(), stat.getVersion(),
                        stat.getCversion(), stat.getAversion(), stat.getEphemeralOwner(), stat.getDataLength(),
                        stat.getNumChildren(), stat.getPzxid()));
            } catch (KeeperException.NoNodeException | KeeperException.NoAuthException e) {
                return Optional.empty();
            }
        });
    }

    public Connection connection() {
        Session now = session();
        SessionState state = znodes.sessionState();
        Duration age = Duration.between(now.startedAt(), clock.instant());
        Connection none = new Connection("", 0, -1, now.id(), state == SessionState.LOST, 0, now.connectedAt(), age);
        return !state.isConnected() ? none : znodes.reading("/", zooKeeper -> {
            Matcher server = SERVER.matcher(zooKeeper.toString());
            if (!server.find()) {
                return none;
            }
            String port = server.group(3);
            String host = servers.contains(server.group(1) + ":" + port) ? server.group(1) : server.group(2);
            return new Connection(host, Integer.parseInt(port), servers.indexOf(host + ":" + port),
                    zooKeeper.getSessionId(), false, zooKeeper.getSessionTimeout(), now.connectedAt(), age);
        });
    }
}
