package io.millrace.storage.move;

import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.FenceToken;
import io.millrace.coordination.log.ColdPlace;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.PartId;
import io.millrace.coordination.thread.ThreadPool;
import io.millrace.storage.call.TypedCall;
import io.millrace.storage.medium.IncomingFile;
import io.millrace.storage.merge.KeyedBlock;
import io.millrace.storage.merge.MergeProgress;
import io.millrace.storage.merge.PartMerger;
import io.millrace.storage.merge.SortedRows;
import io.millrace.storage.part.PartSpec;
import io.millrace.storage.replica.ReplicaContext;
import io.millrace.storage.store.PartRecord;
import io.millrace.storage.store.PartState;
import io.millrace.storage.store.PartStore;
import io.millrace.storage.store.Preparation;
import io.millrace.storage.store.StoreBatch;
import io.millrace.storage.store.StoredPart;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.RefusedException;
import io.millrace.values.allowance.Allowance;
import io.millrace.values.column.Column;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import io.millrace.values.type.Schema;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The target's side of one move. Owned by the thread of its call. */
final class Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(Receiver.class);

    private final MoveContext context;
    private final ReplicaContext node;
    private final TypedCall<MoveMessage, MoveMessage> call;
    private final MovedTable table;
    private final String token;
    private final Allowance allowance;
    private final Set<PartId> copies = new HashSet<>();
    private boolean hasGivenToken;

    private Receiver(MoveContext context, TypedCall<MoveMessage, MoveMessage> call, MovedTable table, String token,
            Allowance allowance) {
        this.context = context;
        this.node = context.node();
        this.call = call;
        this.table = table;
        this.token = token;
        this.allowance = allowance;
    }

    static void serve(MoveContext context, MoveMessage.Open open, TypedCall<MoveMessage, MoveMessage> call,
            Function<UUID, MovedTable> tables) {
        MovedTable table = tables.apply(open.table());
        try (Allowance allowance = context.allowances().get()) {
            Receiver receiver = new Receiver(context, call, table, open.token(), allowance);
            try {
                receiver.agree(open);
                receiver.follow();
            } finally {
                receiver.leave();
            }
        }
    }

    // step 1
    private void agree(MoveMessage.Open open) {
        table.sync(context.limits().maxWait()); // waits for a replica that has just started
        if (open.schemaVersion() != table.schemaVersion()) {
            throw new RetriableException("table " + table.name() + " has schema version " + table.schemaVersion()
                    + " on node " + node.fence().node() + ", and " + open.schemaVersion() + " on node " + call.peer());
        }
        requireRoom(open.neededBytes());
        context.reach(MoveFailpoints.RECEIVER_AGREES);
        call.send(new MoveMessage.Agreed(table.replica().path(), table.replica().replica()));
    }

    private void requireRoom(long bytes) {
        node.store().room().refusal(bytes, 0).ifPresent(why -> {
            throw new UserException(ErrorCode.NOT_ENOUGH_SPACE,
                    "Node " + node.fence().node() + " cannot take rows of table "
                            + table.name() + ". " + why + ". Free some space there, or give its shard a lower weight");
        });
    }

    private void follow() {
        while (true) {
            MoveMessage message = next();
            if (message instanceof MoveMessage.Begin begin) {
                write(begin);
            } else if (message instanceof MoveMessage.Fetch fetch) {
                fetchEarly(fetch);
            } else if (message instanceof MoveMessage.Drop(PartId copy)) {
                if (copies.remove(copy)) {
                    table.replica().changes().discard(List.of(copy));
                }
            } else if (message instanceof MoveMessage.Hold hold) {
                fenceToken(hold);
            } else {
                message.as(MoveMessage.Apply.class);
                context.reach(MoveFailpoints.RECEIVER_BEFORE_APPLY);
                table.sync(context.limits().maxWait()); // step 6
                call.send(new MoveMessage.End());
                return;
            }
        }
    }

    /** A mover whose rate is limited may be silent for hours. The call ends if it dies. */
    private MoveMessage next() {
        while (true) {
            Optional<MoveMessage> message = call.poll(context.maxWait());
            table.requireAsBefore();
            if (message.isPresent()) {
                return message.get();
            }
        }
    }

    /** Step 2. Level 0, because FINAL trusts a higher level to mean that the table's rule was applied. */
    private void write(MoveMessage.Begin begin) {
        requireRoom(begin.neededBytes()); // an upload too collects its chunks in a scratch file
        context.reach(MoveFailpoints.RECEIVER_BEFORE_COPY);
        PartSpec spec = new PartSpec(node.partIds().get(), table.replica().tableId(), begin.partition(),
                table.recipe().layout(), 0, List.of());
        Optional<ColdPlace> place = table.targetDisk().placeIn(table.replica(), begin.coldDisk());
        PartFact fact;
        try (Preparation preparation = node.store().begin(token, place)) {
            fact = new PartMerger(table.recipe(), allowance, new MergeProgress(), allowance::checkRunning)
                    .writeNew(preparation, spec, List.of(new IncomingRows()), ThreadPool.NONE);
            adopt(preparation.ingest().getFirst());
        }
        call.send(new MoveMessage.Written(recordOf(fact)));
    }

    private final class IncomingRows implements SortedRows {
        private final Schema schema = table.recipe().layout().schema();
        private boolean isOver;

        @Override
        public @Nullable KeyedBlock next() {
            MoveMessage message = isOver ? null : Receiver.this.next();
            if (message == null || message instanceof MoveMessage.End) {
                isOver = true;
                return null;
            }
            List<Column> columns = message.as(MoveMessage.Rows.class).columns();
            Block block = new Block(schema, columns, columns.getFirst().rowCount());
            return new KeyedBlock(block, table.sortKeys().apply(block));
        }
    }

    /** The primary receiver may have dropped the copy already. If it is still wanted, {@link #fenceToken} tries again. */
    private void fetchEarly(MoveMessage.Fetch fetch) {
        try {
            fetch(fetch.holder(), fetch.copy().fact());
        } catch (RetriableException e) {
            LOG.debug("A copy for table {} is not fetched yet: {}", table.name(), e.getMessage());
        }
    }

    private void fetch(String holder, PartFact copy) {
        requireRoom(copy.localBytes());
        context.reach(MoveFailpoints.RECEIVER_BEFORE_COPY);
        StoredPart part = copy.isCold() ? readTail(copy) : download(holder, copy);
        try {
            table.requireAsBefore();
            node.store().commit(new StoreBatch().putPart(recordOf(copy)));
        } catch (RuntimeException e) {
            part.doom();
            part.release();
            throw e;
        }
        adopt(part);
    }

    private StoredPart readTail(PartFact copy) {
        try {
            return node.store().coldParts().takeIn(table.replica().tableId(), copy);
        } catch (UserException e) {
            throw new RetriableException(
                    "node " + node.fence().node() + " cannot open cold part " + copy.partId() + ": " + e.getMessage(),
                    e);
        }
    }

    private StoredPart download(String holder, PartFact copy) {
        PartStore store = node.store();
        PeerAddress address = node.members()
                .find(holder)
                .flatMap(info -> node.transfers().address(info.addresses()))
                .orElseThrow(() -> new RetriableException("node " + holder + " has stopped"));
        try {
            try (IncomingFile file = store.receive(copy.partId())) {
                node.transfers().fetchPart(address, copy.partId(), file, _ -> {}); // the import checks size and checksum
            }
            return store.importPart(table.replica().tableId(), copy);
        } catch (IOException | RefusedException | CorruptionException | RetriableException e) {
            store.imports().discard(copy.partId());
            throw new RetriableException("node " + node.fence().node() + " cannot fetch part " + copy.partId()
                    + " from node " + holder + ": " + e.getMessage(), e);
        }
    }

    private PartRecord recordOf(PartFact copy) {
        return new PartRecord(table.replica().tableId(), copy, PartState.PREPARED, token, "", node.clock().millis());
    }

    private void adopt(StoredPart copy) {
        table.replica().storage().adopt(copy, token);
        copies.add(copy.partId());
        context.reach(MoveFailpoints.RECEIVER_AFTER_COPY);
    }

    // step 4
    private void fenceToken(MoveMessage.Hold hold) {
        hold.copies()
                .stream()
                .filter(copy -> !copies.contains(copy.partId()))
                .forEach(copy -> fetch(hold.holder(), copy.fact()));
        FenceToken fenceToken = node.fence().fenceToken();
        table.requireAsBefore(); // a reopened table raises the fence, and then deletes what was prepared
        hasGivenToken = true;
        call.send(new MoveMessage.TokenGiven(fenceToken));
        context.reach(MoveFailpoints.RECEIVER_AFTER_FENCE_TOKEN);
    }

    private void leave() {
        if (hasGivenToken) {
            table.replica().changes().settleLater(List.copyOf(copies));
        } else {
            table.replica().changes().discard(List.copyOf(copies));
        }
    }
}
