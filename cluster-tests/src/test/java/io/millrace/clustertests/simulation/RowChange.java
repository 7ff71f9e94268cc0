package io.millrace.clustertests.simulation;

import io.millrace.coordination.codec.Fields;
import io.millrace.coordination.log.MutationCommand;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The program of a simulated mutation. It picks rows by their offset and an update adds to the offset, so the rows show whether each
 * mutation was applied once and in order.
 *
 * @param isFailing whether it fails on some parts during the chaos
 */
record RowChange(boolean isDelete, int oneInRows, boolean isFailing) {
    private static final long STEP = 1_000_003;

    static RowChange of(MutationCommand command) {
        Fields f = Fields.ofJson(command.program());
        return new RowChange(f.booleanValue("delete"), f.intValue("oneInRows"), f.booleanValue("failing"));
    }

    String program() {
        return new Fields().with("delete", isDelete).with("oneInRows", oneInRows).with("failing", isFailing).toJson();
    }

    static List<Message> apply(Collection<MutationCommand> commands, List<Message> rows) {
        List<Message> result = rows;
        for (MutationCommand command : commands) {
            result = command.isRewrite() ? result : result.stream().flatMap(of(command)::change).toList();
        }
        return result;
    }

    private Stream<Message> change(Message row) {
        if ((row.id() + row.offset()) % oneInRows != 0) {
            return Stream.of(row);
        }
        return isDelete ? Stream.empty()
                : Stream.of(new Message(row.id(), row.topicId(), row.partition(), row.offset() + STEP));
    }
}
