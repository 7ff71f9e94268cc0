package io.millrace.backup.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backup.format.BackupHead;
import io.millrace.backup.format.BackupPart;
import io.millrace.backup.format.BackupReader;
import io.millrace.backup.format.BackupReaders;
import io.millrace.backup.format.BackupSites;
import io.millrace.backup.operation.BackupSettings;
import io.millrace.backup.operation.BackupWatch;
import io.millrace.backup.place.BackupConfig;
import io.millrace.backup.place.BackupPlace;
import io.millrace.backup.place.BackupPlaces;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.Catalogs;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.ledger.LedgerKey;
import io.millrace.coordination.log.ContentChecksum;
import io.millrace.coordination.log.MutationList;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.log.SourceRange;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.shard.ShardNode;
import io.millrace.coordination.shard.ShardState;
import io.millrace.coordination.thread.Signal;
import io.millrace.coordination.thread.Task;
import io.millrace.coordination.thread.Threads;
import io.millrace.coordination.time.Ticker;
import io.millrace.database.cut.Cut;
import io.millrace.database.cut.CutLedger;
import io.millrace.database.cut.CutTable;
import io.millrace.database.cut.Cuts;
import io.millrace.database.table.definition.AllowedHosts;
import io.millrace.database.table.definition.Macros;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Statement;
import io.millrace.storage.call.NodeCalls;
import io.millrace.storage.cut.CutPart;
import io.millrace.storage.medium.PartFile;
import io.millrace.storage.memory.MemoryCalls;
import io.millrace.storage.memory.MemoryObjects;
import io.millrace.storage.part.FileHash;
import io.millrace.storage.s3.S3Options;
import io.millrace.storage.transfer.ServedFile;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** Nodes n1 and n2 of shard 01 and n3 of shard 02, whose parts are random bytes. Time passes only in sleeps. */
final class BackupScene implements Cuts, UncutState, AutoCloseable {
    static final Instant TIME = Instant.parse("2026-03-01T12:00:00Z");
    static final List<String> NODES = List.of("n1", "n2", "n3");

    final MemoryObjects bucket = new MemoryObjects(() -> 0);
    final ManualTicker ticker = new ManualTicker();
    final MemoryCalls network = new MemoryCalls();
    final BackupPlaces places;
    final Map<PartId, byte[]> bytes = new ConcurrentHashMap<>();
    /** Each is a node's name and a part's id. */
    final Set<String> damaged = ConcurrentHashMap.newKeySet();
    final Set<String> putAside = ConcurrentHashMap.newKeySet();
    final List<CutLedger> ledgers = new ArrayList<>();
    final Set<UUID> mayRepeat = new HashSet<>();
    final Map<String, BackupReaders> readers = new HashMap<>();
    final AtomicInteger openCuts = new AtomicInteger();
    Catalog catalog;
    Principal author = Principal.NODE;
    MutationList mutations = MutationList.NONE;
    Optional<String> secretKey = Optional.empty();
    long bytesPerSecond;
    volatile boolean isInserting;
    volatile BiConsumer<String, String> atFailpoint = (_, _) -> {};
    Watch watch = new Watch();

    private final Random random;
    private final Map<String, List<CutPart>> parts = new TreeMap<>();
    private final Map<String, Archives> archives = new HashMap<>();
    private final List<NodeCalls> calls = new ArrayList<>();

    /** @param isOnDisk whether the places are real directories */
    BackupScene(Path dir, boolean isOnDisk, long seed, String... statements) {
        random = new Random(seed);
        catalog = Catalogs.after(
                Catalogs.after("CREATE TABLE t (x UInt8) ENGINE = MergeTree PARTITION BY x ORDER BY x"), statements);
        places = new BackupPlaces(
                () -> new BackupConfig(List.of(dir), Map.of(), List.of(), S3Options.USUAL, AllowedHosts.NONE, secretKey,
                        dir, 0));
        BackupSites sites = isOnDisk ? new BackupSites(places)
                : new BackupSites(places, place -> bucket.at(place.path().isEmpty() ? "" : place.path() + "/"));
        for (String name : NODES) {
            calls.add(network.start(name));
            readers.put(name, new BackupReaders(sites, info(name), calls.getLast(), Ticker.SYSTEM));
            archives.put(name,
                    new Archives(
                            new ArchiveNode(info(name), readers.get(name), calls.getLast(), new OneStream(), ticker,
                                    point -> atFailpoint.accept(name, point), () -> isInserting, 2),
                            this, (_, part) -> held(name, part), this,
                            new Macros(Map.of())));
        }
    }

    static NodeInfo info(String name) {
        return NodeInfo.of(name, "installation-" + name, "instance", "1.0", 0, Map.of(), Map.of());
    }

    Archives on(String node) {
        return archives.get(node);
    }

    BackupPlace file(String path) {
        return places.resolve("File", List.of(path));
    }

    /** Nothing listens there, and nothing connects. */
    BackupPlace s3(String path) {
        return places.resolve("S3", List.of("http://127.0.0.1:1/bucket/" + path, "key", "secret"));
    }

    UUID uuid(String table) {
        return Catalogs.table(catalog, table).uuid();
    }

    /** To table t. */
    PartFact addPart(String shard, String partition, int sizeBytes) {
        byte[] content = new byte[sizeBytes];
        random.nextBytes(content);
        FileHash hash = new FileHash();
        hash.update(content, 0, sizeBytes);
        PartFact fact = PartFact.inserted(new PartId(random.nextLong(), random.nextLong()), partition, 10, sizeBytes,
                new ContentChecksum(1, 2), hash.finish(), 0, List.of(new SourceRange("id", "topic", 0, 5, 15)))
                .at(bytes.size());
        bytes.put(fact.partId(), content);
        partsOf(shard).add(new CutPart(fact, shard.equals("01") ? List.of("n1", "n2") : List.of("n3"), List.of()));
        return fact;
    }

    List<CutPart> partsOf(String shard) {
        return parts.computeIfAbsent(shard, _ -> new ArrayList<>());
    }

    List<PartFact> facts() {
        return Stream.of("01", "02").flatMap(shard -> partsOf(shard).stream()).map(CutPart::fact).toList();
    }

    BackupHead backup(BackupPlace place) {
        return backup("n1", "ALL", place, null, "");
    }

    /** @param base may be null */
    BackupHead backup(String node, String what, BackupPlace place, BackupPlace base, String settings) {
        Statement.Backup statement = (Statement.Backup) SqlParser
                .parse("BACKUP " + what + " TO File('x')" + (settings.isEmpty() ? "" : " SETTINGS " + settings))
                .statement();
        watch = new Watch();
        return on(node).backup(
                new BackupRequest(statement.elements().stream().map(each -> each.inDatabase("default")).toList(), place,
                        Optional.ofNullable(base), BackupSettings.of(statement.clause().settings()), bytesPerSecond,
                        (_, partition) -> Optional.of(((DdlStatement.PartitionChoice.ById) partition).id()),
                        author),
                watch);
    }

    BackupReader open(BackupPlace place, String password) {
        return readers.get("n1").open(place, Optional.ofNullable(password), Optional.empty());
    }

    List<BackupFault> verify(BackupPlace place, String password) {
        return on("n1").verify(place, Optional.ofNullable(password), Optional.empty(), new Watch());
    }

    boolean delete(BackupPlace place) {
        watch = new Watch();
        return on("n1").delete(place, watch);
    }

    /** The parts of table t in a backup, after their bytes were compared with the real ones. */
    List<PartFact> read(BackupReader reader) {
        try (reader) {
            List<BackupPart> saved = Stream.of("01", "02")
                    .flatMap(shard -> reader.parts(uuid("t"), shard).stream())
                    .toList();
            for (BackupPart part : saved) {
                try (InputStream in = reader.open(part.file())) {
                    assertThat(Arrays.equals(in.readAllBytes(), bytes.get(part.fact().partId())))
                            .as("the bytes of %s", part)
                            .isTrue();
                }
            }
            return saved.stream().map(BackupPart::fact).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Cut take(Function<Catalog, Set<UUID>> tables, Runnable checkCancelled) {
        List<CutTable> rows = !tables.apply(catalog).contains(uuid("t")) ? List.of()
                : Stream.of("01", "02")
                        .map(shard -> new CutTable(uuid("t"), shard, partsOf(shard), mutations))
                        .toList();
        openCuts.incrementAndGet();
        AtomicBoolean isOpen = new AtomicBoolean(true);
        return new Cut("cut", TIME, catalog, List.of(shard("01", 1, "n1", "n2"), shard("02", 2, "n3")),
                Map.of(uuid("t"), Placement.allOn("x", "01")), ledgers, rows, mayRepeat, List.of(),
                () -> openCuts.addAndGet(isOpen.getAndSet(false) ? -1 : 0));
    }

    private static Shard shard(String name, int number, String... nodes) {
        return new Shard(name, number, 1, ShardState.ACTIVE,
                Stream.of(nodes).map(node -> new ShardNode(node, Optional.of(info(node)))).toList());
    }

    @Override
    public boolean readKeeperRows(TableEntry table, Consumer<byte[]> to) {
        to.accept(new byte[] {1, 2});
        to.accept(new byte[] {3});
        return true;
    }

    @Override
    public String kafkaClusterOf(LedgerKey ledger) {
        return "kafka-1";
    }

    private ServedFile held(String node, PartId part) {
        byte[] content = bytes.get(part).clone();
        if (damaged.contains(node + part)) {
            content[content.length - 1] ^= 1;
        }
        class Held implements ServedFile, PartFile {
            @Override
            public Optional<Path> file() {
                return Optional.empty();
            }

            @Override
            public PartFile open() {
                return this;
            }

            @Override
            public void verify() {
                if (damaged.contains(node + part)) {
                    putAside.add(node + part);
                    throw new CorruptionException("checksum differs");
                }
            }

            @Override
            public long sizeBytes() {
                return content.length;
            }

            @Override
            public int read(long fromOffset, byte[] into, int at, int count) {
                return new ByteArrayInputStream(content, (int) fromOffset, content.length).read(into, at, count);
            }

            @Override
            public String fileChecksum() {
                return checksum();
            }

            @Override
            public void close() {}
        }
        return new Held();
    }

    @Override
    public void close() {
        calls.forEach(NodeCalls::close);
    }

    /** The first stream does all the work before the next begins, so that a seed gives one order of events. */
    private static final class OneStream implements Threads {
        @Override
        public Task start(String name, Runnable body) {
            if (name.equals("backup-lock")) {
                return PLATFORM.start(name, body);
            }
            body.run();
            return new Task() {
                @Override
                public void interrupt() {}

                @Override
                public boolean join(Duration timeout) {
                    return true;
                }

                @Override
                public boolean isAlive() {
                    return false;
                }
            };
        }

        /** A holder that stands still does not beat. */
        @Override
        public Signal newSignal() {
            Signal real = PLATFORM.newSignal();
            return new Signal() {
                @Override
                public long count() {
                    return real.count();
                }

                @Override
                public void raise() {
                    real.raise();
                }

                @Override
                public boolean awaitBeyond(long rings, Duration timeout) throws InterruptedException {
                    return real.awaitBeyond(rings, Duration.ofHours(1));
                }
            };
        }
    }

    static final class Watch implements BackupWatch {
        final Set<String> notices = new LinkedHashSet<>();
        long expectedBytes;
        long copiedFiles;
        long copiedBytes;
        long skippedFiles;
        long skippedBytes;
        boolean isCancelled;

        @Override
        public void tookEffect() {}

        @Override
        public void phase(String text) {}

        @Override
        public void expect(long files, long bytes) {
            expectedBytes += bytes;
        }

        @Override
        public void copied(long files, long bytes) {
            copiedFiles += files;
            copiedBytes += bytes;
        }

        @Override
        public void skipped(long files, long bytes) {
            skippedFiles += files;
            skippedBytes += bytes;
        }

        @Override
        public void notice(String text) {
            notices.add(text);
        }

        @Override
        public void checkCancelled() {
            if (isCancelled) {
                throw new UserException(ErrorCode.QUERY_WAS_CANCELLED, "cancelled");
            }
        }
    }
}
