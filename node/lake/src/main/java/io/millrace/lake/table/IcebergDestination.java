package io.millrace.lake.table;

import io.millrace.catalog.definition.TableEntry;
import io.millrace.database.system.OutboxStatus;
import io.millrace.database.table.definition.KafkaSetup;
import io.millrace.database.table.definition.SmallRows;
import io.millrace.database.table.definition.StorageServices;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.outbox.OutboxDestination;
import io.millrace.database.table.outbox.OutboxKind;
import io.millrace.database.table.outbox.OutboxQueue;
import io.millrace.database.table.outbox.OutboxRules;
import io.millrace.database.table.outbox.OutboxSender;
import io.millrace.database.table.s3.S3Access;
import io.millrace.lake.api.CatalogToken;
import io.millrace.lake.api.LakeAppend;
import io.millrace.lake.api.LakeDescription;
import io.millrace.lake.api.LakeTable;
import io.millrace.lake.iceberg.FitRows;
import io.millrace.lake.iceberg.IcebergTables;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.s3.S3UriStyle;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The lake of one definition of a table. It holds no connection, and reads its named collection anew each time. Any thread. */
public final class IcebergDestination implements OutboxDestination, LakeSender.Target {
    private final TableEntry entry;
    private final IcebergDefinition definition;
    private final TableServices services;
    private final TableLayout layout;
    private final OutboxRules rules;
    private final AtomicReference<Optional<OutboxStatus.LakeCommit>> lastCommit;
    private final CatalogToken token;
    private final UpkeepThread upkeep;
    private volatile @Nullable LakeDescription ofRows;

    /** @param previous of the table's earlier definition */
    public IcebergDestination(TableEntry entry, TableServices services, Optional<IcebergDestination> previous) {
        this.entry = entry;
        this.definition = new IcebergDefinition(entry);
        this.services = services;
        this.layout = definition.layout();
        this.rules = definition.rules();
        this.lastCommit = previous.map(before -> before.lastCommit)
                .orElseGet(() -> new AtomicReference<>(Optional.empty()));
        this.token = previous.map(before -> before.token)
                .orElseGet(() -> new CatalogToken(services.storage().ticker()));
        this.upkeep = previous.map(before -> before.upkeep)
                .orElseGet(() -> new UpkeepThread(services.storage().context().threads()));
    }

    private GuardedLake access() {
        KafkaSetup setup = services.kafka().setup();
        return new GuardedLake(entry, new IcebergAddress(entry.storage(), setup.collections()), services.server(),
                new S3Access(services.server().s3(), setup::collections), token);
    }

    private LakeDescription description(GuardedLake access) {
        return definition.description(access.address().place(access::directory, access::addressOf),
                access.address().formatVersion(entry.isKeyedLake()));
    }

    /** Refuses a definition that no lake could follow. Contacts none. */
    public void check(boolean isNew) {
        GuardedLake access = access();
        IcebergTables.check(description(access));
        definition.checkClauses();
        var _ = definition.hasSharedDirectory();
        var _ = definition.owner();
        if (isNew) {
            new IcebergPartitioning(entry).requireUtc(services.server().zone());
            requireOneDirectory(access);
        }
    }

    /** A query's settings are not stored with the table, so its sender could not follow this one. */
    public void requireStyle(S3UriStyle asked) {
        GuardedLake access = access();
        if (asked != S3UriStyle.AUTO && !access.address().isLocal()
                && access.addressOf(access.address().bucket().url()).style() != asked) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "s3_uri_style is not supported for Iceberg tables."
                    + " Set uri_style for an endpoint with this host, in the section s3 of the configuration");
        }
    }

    /** Makes the table in the lake, or checks that the one there fits and can be written. */
    public void create() {
        GuardedLake access = access();
        IcebergTables.create(description(access), access).close();
    }

    @Override
    public LakeTable open() {
        GuardedLake access = access();
        requireOneDirectory(access);
        try {
            return IcebergTables.open(description(access), access, services.storage().context().links().clock());
        } catch (UserException e) {
            if (e.code() != ErrorCode.UNKNOWN_TABLE) {
                throw e;
            }
            throw e.withDetail(". "
                    + (access.address().isLocal()
                            ? "Node " + services.storage().nodeName() + " must see its directory. "
                            : "")
                    + (entry.isKeyedLake() ? "It catches up when it is back" : "Rows wait until it is back")
                    + ". To begin a new one there, create a second table AS " + entry.name()
                    + ", and drop that again");
        }
    }

    /** Returns what a table with a key is written by. */
    LakeUpserts newUpserts() {
        return new LakeUpserts(entry, this, upkeep, services.storage().ticker(),
                services.storage().context().failpoints());
    }

    /** Any node may become the sender, and each would write to a directory of its own. */
    private void requireOneDirectory(GuardedLake access) {
        if (!access.address().isLocal() || definition.hasSharedDirectory()) {
            return;
        }
        long nodeCount = services.storage()
                .topologies()
                .current()
                .withEmptied()
                .mapToLong(shard -> shard.nodes().size())
                .sum();
        if (nodeCount > 1) {
            throw new UserException(ErrorCode.SUPPORT_IS_DISABLED, "IcebergLocal would split table " + entry.name()
                    + " between the disks of " + nodeCount
                    + " nodes. Use IcebergS3. Or, if all nodes mount the same directory"
                    + " at the same path, set iceberg_shared_directory = 1");
        }
    }

    /** @throws UserException for a value that Iceberg cannot hold. In the outbox it would stop all rows behind it */
    public void checkRows(Block rows) {
        LakeDescription known = ofRows;
        if (known == null) {
            known = description(access());
            ofRows = known;
        }
        new FitRows(known).check(pack(rows));
    }

    @Override
    public OutboxKind kind() {
        return OutboxKind.LAKE;
    }

    @Override
    public String table() {
        return entry.name().toString();
    }

    @Override
    public TableLayout layout() {
        return layout;
    }

    @Override
    public OutboxRules rules() {
        return rules;
    }

    @Override
    public Block pack(Block rows) {
        return SmallRows.pick(rows, layout.schema());
    }

    @Override
    public OutboxSender newSender(OutboxQueue queue, String senderId) {
        StorageServices storage = services.storage();
        return new LakeSender(queue, senderId, this, upkeep, storage.ticker(), storage.context().failpoints());
    }

    @Override
    public void committed(LakeAppend.Committed commit) {
        lastCommit.set(Optional.of(new OutboxStatus.LakeCommit(services.storage().context().clock().instant(),
                commit.snapshotId(), commit.rowCount(), commit.fileCount(), commit.sizeBytes())));
    }

    @Override
    public OutboxStatus.OfLake details() {
        return new OutboxStatus.OfLake(rules.maxOutboxParts(), rules.maxBytes(),
                Objects.requireNonNull(lastCommit.get()));
    }
}
