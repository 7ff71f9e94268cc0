package io.millrace.server.identity;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.codec.ValueFormat;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.storage.store.MetaSpace;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the data directory remembers of its cluster, to recognize it. A directory of an earlier release has nothing here, and such a
 * release ignores it. Any thread.
 */
public final class ClusterMemory {
    public static final String SPACE = "cluster";
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMemory.class);
    private static final String ID_KEY = "id";
    private static final String STATEMENT_KEY = "statement";
    private static final String SHARD_KEY = "shard";
    private static final String FORMER_KEY = "former";
    private static final ValueFormat FORMER = new ValueFormat("former-clusters", 1);
    private static final ValueFormat SHARD = new ValueFormat("known-shard", 1);
    private static final ValueFormat ID = new ValueFormat("known-cluster", 1);
    private static final ValueFormat STATEMENT = new ValueFormat("known-statement", 1);

    private final MetaSpace space;

    /** A statement that was seen in the DDL log. */
    public record KnownStatement(long index, String token) {}

    public ClusterMemory(MetaSpace space) {
        this.space = space;
    }

    public Optional<String> clusterId() {
        return read(ID_KEY, ID).map(fields -> fields.string("id"));
    }

    public Optional<KnownStatement> statement() {
        return read(STATEMENT_KEY, STATEMENT)
                .map(fields -> new KnownStatement(fields.longValue("index"), fields.string("token")));
    }

    /** The shard whose logs the tables have followed. */
    public Optional<String> shard() {
        return read(SHARD_KEY, SHARD).map(fields -> fields.string("name"));
    }

    /** The ids that the cluster had before its ZooKeeper was recovered or moved. */
    public List<String> formerIds() {
        return read(FORMER_KEY, FORMER).map(fields -> fields.strings("ids")).orElse(List.of());
    }

    /**
     * The disk fits a recovered tree now. The id is stored last.
     *
     * @throws RetriableException the disk is full
     */
    public void adopt(String clusterId, List<String> formerIds) {
        space.delete(STATEMENT_KEY);
        space.put(FORMER_KEY,
                FORMER.encode(new Fields().withStrings("ids", formerIds)).getBytes(StandardCharsets.UTF_8));
        space.put(ID_KEY, ID.encode(new Fields().with("id", clusterId)).getBytes(StandardCharsets.UTF_8));
    }

    public void rememberShard(String name) {
        if (!shard().equals(Optional.of(name))) {
            write(SHARD_KEY, SHARD.encode(new Fields().with("name", name)));
        }
    }

    public void remember(String clusterId) {
        if (!clusterId().equals(Optional.of(clusterId))) {
            write(ID_KEY, ID.encode(new Fields().with("id", clusterId)));
        }
    }

    public void remember(KnownStatement statement) {
        if (!statement().equals(Optional.of(statement))) {
            write(STATEMENT_KEY,
                    STATEMENT.encode(new Fields().with("index", statement.index()).with("token", statement.token())));
        }
    }

    private Optional<Fields> read(String key, ValueFormat format) {
        return Optional.ofNullable(space.get(key))
                .map(bytes -> format.decode(new String(bytes, StandardCharsets.UTF_8), SPACE + "/" + key));
    }

    /** A node with a full disk must start, and run the DROP that frees it. The check then has less to go by. */
    private void write(String key, String text) {
        try {
            space.put(key, text.getBytes(StandardCharsets.UTF_8));
        } catch (RetriableException e) {
            LOG.warn("The cluster's {} is not stored until the next start: {}", key, e.getMessage());
        }
    }
}
