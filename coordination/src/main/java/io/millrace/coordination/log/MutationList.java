package io.millrace.coordination.log;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The mutations of a table at one log index, oldest first. Like the part set, it is the same on every replica.
 *
 * @param lastForgottenId the highest id of a mutation that was done and has left the list; 0 for none
 */
public record MutationList(List<Mutation> all, long lastForgottenId) {
    public static final MutationList NONE = new MutationList(List.of(), 0);
    /** Of the mutations that are done, the newest are kept within these limits. */
    private static final int KEPT_COUNT = 100;
    private static final int KEPT_BYTES = 1 << 20;

    public MutationList {
        all = List.copyOf(all);
    }

    public Optional<Mutation> find(long id) {
        return all.stream().filter(each -> each.id() == id).findFirst();
    }

    public List<Mutation> unfinished() {
        return all.stream().filter(each -> !each.isDone()).toList();
    }

    /** The mutations that a part lacks, in order. */
    public List<Mutation> pendingFor(PartFact part) {
        return lastId() <= part.mutatedUpTo() ? List.of()
                : all.stream().filter(each -> each.isPendingFor(part)).toList();
    }

    /** Whether a part lacks a mutation that fails. */
    public boolean isStuck(PartFact part) {
        return pendingFor(part).stream().anyMatch(each -> each.failure().isPresent());
    }

    /** Whether a mutation may have deleted or updated rows that were inserted into this part. */
    public boolean mayHaveChanged(PartFact part) {
        return part.level() > 0 && (lastForgottenId > part.minBlock() || all.stream()
                .anyMatch(each -> each.id() > part.minBlock()
                        && each.id() <= part.mutatedUpTo() && each.command().concerns(part)
                        && !each.command().isRewrite()));
    }

    /** 0 if there is none. */
    public long lastId() {
        return all.isEmpty() ? 0 : all.getLast().id();
    }

    /** Without the mutations after this data version. */
    public MutationList upTo(long dataVersion) {
        return new MutationList(all.stream().filter(each -> each.id() <= dataVersion).toList(), lastForgottenId);
    }

    /** The list after one more log entry. */
    public MutationList after(LogEntry.MutationChanged entry, long logIndex, long loggedAtMs) {
        List<Mutation> next = new ArrayList<>(all);
        next.replaceAll(each -> each.after(entry.event(), entry.replica()));
        if (entry.event() instanceof MutationEvent.Submitted(MutationCommand command)) {
            next.add(new Mutation(logIndex, loggedAtMs, command));
            return new MutationList(next, Math.max(lastForgottenId, forgetOld(next)));
        }
        return new MutationList(next, lastForgottenId);
    }

    /** Returns the highest id that it has removed, or 0. */
    private static long forgetOld(List<Mutation> mutations) {
        long highestId = 0;
        int count = 0;
        long bytes = 0;
        for (int i = mutations.size() - 1; i >= 0; i--) {
            if (mutations.get(i).isDone()) {
                bytes += mutations.get(i).command().sizeBytes();
                if (++count > KEPT_COUNT || bytes > KEPT_BYTES) {
                    highestId = Math.max(highestId, mutations.remove(i).id());
                }
            }
        }
        return highestId;
    }

    /** No bytes for {@link #NONE}, so that a table without mutations is stored and sent as at format level 3. */
    public byte[] encode() {
        return equals(NONE) ? new byte[0] : MutationCodec.encode(this).getBytes(StandardCharsets.UTF_8);
    }

    /** @throws CorruptionException the bytes are damaged, or of a later release */
    public static MutationList decode(byte[] bytes) {
        return bytes.length == 0 ? NONE : MutationCodec.decode(new String(bytes, StandardCharsets.UTF_8));
    }
}
