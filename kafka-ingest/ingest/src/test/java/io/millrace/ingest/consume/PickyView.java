package io.millrace.ingest.consume;

import io.millrace.ingest.block.ErrorPolicy;
import io.millrace.ingest.block.KeptMessage;
import io.millrace.ingest.block.PoisonException;
import io.millrace.ingest.block.PoisonSearch;
import io.millrace.ingest.block.Rejection;
import io.millrace.ingest.block.SourceBlock;
import io.millrace.values.column.StringColumn;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.Block;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** A view that fails on rows whose name is that of an {@link ErrorPolicy}, with that policy. */
final class PickyView {
    record Output(List<Block> pieces, List<Rejection> rejections) {}

    private final UserException error = new UserException(ErrorCode.INCORRECT_DATA, "bad name");

    final Set<ErrorPolicy> failing = EnumSet.allOf(ErrorPolicy.class);
    boolean isSlow;
    int runs;
    boolean sawTrace;

    /** A message that it fails on. */
    static String poison(ErrorPolicy policy) {
        return "{\"id\":0,\"name\":\"" + policy + "\"}";
    }

    Output run(SourceBlock source) {
        sawTrace = source.trace().isOn();
        if (sawTrace) {
            return search(source.block(), source.trace().messages());
        }
        if (failure(source.block()).isPresent()) {
            throw new PoisonException(error);
        }
        return new Output(List.of(source.block()), List.of());
    }

    Output search(Block block, List<KeptMessage> messages) {
        List<Block> pieces = new ArrayList<>();
        return new Output(pieces, new PoisonSearch(block, messages, () -> isSlow).run(List.of(new PoisonSearch.Trial() {
            @Override
            public boolean tryAll(Block rows) {
                return failure(rows).isEmpty() && pieces.add(rows);
            }

            @Override
            public List<Rejection> tryOne(KeptMessage message, Block rows) {
                Optional<ErrorPolicy> policy = failure(rows);
                if (policy.isEmpty()) {
                    pieces.add(rows);
                }
                return policy.map(p -> Rejection.of(message, List.of("view"), error, p)).stream().toList();
            }
        })));
    }

    private Optional<ErrorPolicy> failure(Block rows) {
        runs++;
        StringColumn names = (StringColumn) rows.column("name");
        return failing.stream()
                .filter(policy -> IntStream.range(0, rows.rowCount())
                        .anyMatch(row -> names.stringAt(row).equals(policy.name())))
                .findFirst();
    }
}
