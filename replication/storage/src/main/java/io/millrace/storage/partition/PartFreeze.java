package io.millrace.storage.partition;

import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.TableLog;
import io.millrace.storage.cut.DiskGaps;
import io.millrace.storage.cut.DiskOffsets;
import io.millrace.storage.cut.LogOffsets;
import io.millrace.storage.detached.FrozenParts;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.table.TableStorage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One FREEZE of one table. Owned by the statement's thread. */
record PartFreeze(CommandContext command, PartitionTable table, PartChoice choice, String name, String definition) {
    private static final Logger LOG = LoggerFactory.getLogger(PartFreeze.class);

    void run(Optional<OffsetNote> note) {
        if (table.replica().standing().isOnItsOwn()) {
            freezeDisk(note);
        } else if (note.isPresent()) {
            freezeWithOffsets(note.get());
        } else {
            try (PartSnapshot held = command.hold(table, choice)) {
                link(held, table.readOrigin(command.node().znodes()), Optional.empty());
            }
        }
    }

    private void freezeWithOffsets(OffsetNote note) {
        command.sync(table); // so that few entries are left to read
        LogOffsets offsets = command.retry(() -> new LogOffsets(command.node().znodes(), table.replica(), note::list));
        AtomicLong lastBlock = new AtomicLong(command.sync(table));
        try (PartSnapshot held = command.retry(() -> table.hold(partsUpTo(lastBlock, offsets)))) {
            link(held, table.readOrigin(command.node().znodes()), Optional.of(note.text(offsets.offsets())));
        }
    }

    /** A part may have been merged with later blocks. Then the last block moves on, for all parts and for the offsets. */
    private List<PartFact> partsUpTo(AtomicLong lastBlock, LogOffsets offsets) {
        while (true) {
            lastBlock.set(offsets.advanceTo(lastBlock.get()));
            command.sync(table);
            List<PartFact> parts = table.parts(choice, lastBlock.get());
            if (parts.isEmpty()) {
                command.sync(table); // fails if the table is closed and only looks empty
            }
            long highest = parts.stream().mapToLong(PartFact::maxBlock).max().orElse(TableLog.START);
            if (highest <= lastBlock.get()) {
                return parts;
            }
            lastBlock.set(highest);
            command.allowance().checkRunning();
        }
    }

    private void freezeDisk(Optional<OffsetNote> note) {
        TableStorage storage = table.replica().storage();
        List<String> gaps = new ArrayList<>(DiskGaps.of(storage, choice::hasPart));
        if (!command.node().fence().rescue().isOn()) {
            gaps.add(
                    "This replica does not follow the table's log, so it may lack rows of messages before these offsets");
        }
        try (PartSnapshot held = command.holdLocal(table, choice)) {
            // Without the table's znode nothing proves whose parts they are, so their columns will be matched by name.
            link(held, storage.tableId() + "/stranded",
                    note.map(wanted -> wanted.text(DiskOffsets.read(command.node().store(), Set.of(storage.tableId()))
                            .of(storage.tableId(), storage.index().partsAndStandIns(), wanted::feeds)
                            .doubting(gaps))));
        }
        LOG.warn(
                "That backup has only what this node has of {}: {} known parts are missing, and {} mutations are unfinished",
                table.name(),
                storage.knownPartCount(), storage.index().mutations().unfinished().size());
    }

    private void link(PartSnapshot held, String origin, Optional<String> offsets) {
        Path folder = new FrozenParts(command.files(), table.replica().tableId()).freeze(name,
                table.label(held.parts(), origin), definition,
                offsets.map(text -> new FrozenParts.Offsets(choice.partition(), text)));
        LOG.info("Froze {} parts of {} in {}", held.parts().size(), table.name(), folder);
    }
}
