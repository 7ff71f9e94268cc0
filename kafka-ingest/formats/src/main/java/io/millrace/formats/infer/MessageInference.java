package io.millrace.formats.infer;

import io.millrace.values.allowance.Allowance;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.text.FormatSettings;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.type.Schema;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Infers the columns of each message by itself, and joins those that agree. Owned by one thread. */
final class MessageInference {
    /** How often the join starts anew from a message that it left out. */
    private static final int MAX_ATTEMPTS = 4;

    private final Samplers.Sampler sampler;
    private final FormatSettings settings;
    private final String topic;
    private final List<? extends byte @Nullable []> messages;
    private final List<FoundColumns> readable = new ArrayList<>();
    /** The error of the first message that could not be read. */
    private @Nullable String failure;

    private record Join(FoundColumns columns, List<FoundColumns> leftOut) {}

    MessageInference(Samplers.Sampler sampler, FormatSettings settings, String topic,
            List<? extends byte @Nullable []> messages) {
        this.sampler = sampler;
        this.settings = settings;
        this.topic = topic;
        this.messages = messages;
    }

    Schema infer() {
        sampleEach();
        if (readable.isEmpty()) {
            throw new UserException(ErrorCode.EMPTY_DATA_PASSED, "None of the " + messages.size() + " messages "
                    + (failure == null ? "has a field" : "can be read. The first: " + failure));
        }
        // The first message may be the odd one, and must not outvote the rest.
        Join best = join(readable.getFirst());
        for (int attempt = 1; attempt < MAX_ATTEMPTS && best.leftOut().size() * 2 > readable.size(); attempt++) {
            Join other = join(best.leftOut().get(best.leftOut().size() * attempt / MAX_ATTEMPTS));
            best = other.leftOut().size() < best.leftOut().size() ? other : best;
        }
        return best.columns().schema();
    }

    private void sampleEach() {
        long rowCount = 0;
        long sizeBytes = 0;
        for (int i = 0; i < messages.size() && Sample.hasRoom(rowCount, sizeBytes, settings); i++) {
            byte[] message = messages.get(i);
            if (message == null || message.length == 0) {
                continue;
            }
            Sample in = Sample.ofMessage(message);
            FoundColumns found = Allowance.leaving(_ -> 0, () -> sample(in));
            if (!found.isEmpty()) {
                readable.add(found);
                rowCount += Math.max(1, in.rowCount);
                sizeBytes += message.length;
            }
        }
    }

    /** A broken message has no columns. */
    private FoundColumns sample(Sample in) {
        try {
            return sampler.sample(in, settings, topic);
        } catch (ParseFailure | UserException e) {
            if (e instanceof UserException user && user.isOfStatement()) {
                throw e;
            }
            failure = failure == null ? e.getMessage() : failure;
            return FoundColumns.declared(settings, List.of());
        }
    }

    private Join join(FoundColumns first) {
        Join join = new Join(first.copy(), new ArrayList<>());
        for (FoundColumns found : readable) {
            try {
                join.columns().addAll(found);
            } catch (UserException e) {
                if (e.isOfStatement()) {
                    throw e;
                }
                join.leftOut().add(found);
            }
        }
        return join;
    }
}
