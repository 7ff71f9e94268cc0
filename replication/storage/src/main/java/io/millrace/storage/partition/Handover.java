package io.millrace.storage.partition;

import io.millrace.coordination.commit.JointCommit;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.oncluster.ClusterTask;
import io.millrace.coordination.table.Tables;
import io.millrace.storage.table.TableStorage;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Steps 2 to 4 of one handover. Used once, by the thread that holds the command lock of the home table. */
final class Handover {
    private final CommandContext command;
    private final PartitionTable home;
    private final String token;

    Handover(CommandContext command, PartitionTable home) {
        this.command = command;
        this.home = home;
        this.token = command.node().partIds().get().toString();
    }

    String token() {
        return token;
    }

    HandoverCopies copiesFor(PartitionTable target) {
        return new HandoverCopies(command.node(), target, command.allowance(), token);
    }

    /** Reads the structure versions, also that of the mutations, then applies every entry that they count. */
    Map<String, Integer> catchUp(Stream<String> partitions) {
        Tables tables = new Tables(command.node().znodes());
        Map<String, Integer> versions = Stream.concat(partitions, Stream.of(TableStorage.MUTATIONS))
                .distinct()
                .collect(Collectors.toMap(partition -> partition,
                        partition -> tables.structureVersion(home.replica().path(), partition)));
        command.sync(home);
        return versions;
    }

    /** The entry that takes these parts out of the home table, unless one has left it already. */
    JointCommit.Entries dropping(List<PartFact> parts, String reason) {
        Map<String, Integer> versions = catchUp(parts.stream().map(PartFact::tablePartition));
        if (parts.stream().anyMatch(part -> home.replica().storage().index().find(part.partId()).isEmpty())) {
            throw overtaken();
        }
        home.hold(parts).close(); // a mutation may have come since they were read
        return home.entries(versions, List.of(new LogEntry.PartsDropped(token, home.replica().replica(),
                parts.stream().map(PartFact::partId).toList(), reason)));
    }

    /** @throws RetriableException not committed */
    void commit(JointCommit.Entries... changes) {
        command.node().failpoints().reach(HandoverFailpoints.AFTER_CHOICE);
        command.allowance().checkRunning();
        if (!command.jointCommit(home, token).commit(List.of(changes), ClusterTask.marks(), command.deadline())) { // step 3
            throw overtaken();
        }
    }

    /** Step 4, after a commit. */
    void finish(PartitionTable... changed) {
        try {
            command.node().failpoints().reach(HandoverFailpoints.AFTER_COMMIT);
            command.detachedOf(home).settle(token::equals);
            List.of(changed).forEach(command::sync);
            command.node().failpoints().reach(HandoverFailpoints.AFTER_APPLY);
        } catch (RetriableException | UserException e) {
            throw new UserException(ErrorCode.UNFINISHED, "The change of " + home.name()
                    + " is committed, but this node may not show it yet. Cause: " + e.getMessage(), e);
        }
    }

    private RetriableException overtaken() {
        return new RetriableException("merges or drops keep changing the parts of " + home.name());
    }
}
