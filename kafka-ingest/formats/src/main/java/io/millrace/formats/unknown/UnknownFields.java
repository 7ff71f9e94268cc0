package io.millrace.formats.unknown;

import io.millrace.formats.unknown.FieldTally.Evidence;
import io.millrace.formats.unknown.FieldTally.Interest;
import io.millrace.values.text.ByteSink;
import io.millrace.values.text.ParseFailure;
import io.millrace.values.text.TextEscapes;
import io.millrace.values.text.ValueReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The fields that one decoder has skipped since they were last {@linkplain #take taken}. Its memory is bounded, whatever the messages
 * are. Owned by the decoder's thread.
 *
 * <p>Whoever drives the decoder calls {@link #beginMessage}, and afterwards {@link #forgetMessage} or {@link #place}.
 */
public final class UnknownFields {
    public static final int MAX_NAMES = 1000;
    public static final int NO_COLUMN = -1;

    private final boolean addsColumns;
    private final int keptColumn;
    /** What the paths of the watched fields begin with. */
    private final byte[] watched;
    /** Counts for all other fields, and is never read. */
    private final FieldTally unwatched = new FieldTally("", List.of(), -1);
    private final Map<String, FieldTally> byName = new LinkedHashMap<>();
    private final List<FieldTally> groups = new ArrayList<>();
    private final List<FieldTally> unplaced = new ArrayList<>();
    /** The members of the present row's object, each behind a comma. */
    private final ByteSink kept = new ByteSink(0);
    private long message;
    private long row;

    /** Only counts. */
    public UnknownFields() {
        this(false, NO_COLUMN);
    }

    /** Watches all fields. */
    public UnknownFields(boolean addsColumns, int keptColumn) {
        this(addsColumns, keptColumn, "");
    }

    /**
     * @param addsColumns the fields are to become columns. Then their types fit all values, and not only the first
     * @param keptColumn  the position of the column that gets them as a JSON object, or {@link #NO_COLUMN}
     * @param within      the path of the Tuple whose members alone are counted and kept, or empty
     */
    public UnknownFields(boolean addsColumns, int keptColumn, String within) {
        this.addsColumns = addsColumns;
        this.keptColumn = keptColumn;
        this.watched = (within.isEmpty() ? "" : within + ".").getBytes(StandardCharsets.UTF_8);
        this.unwatched.interest = Interest.NONE;
    }

    /** Whether a field with this path is counted and kept. */
    public boolean watches(byte[] name) {
        return name.length >= watched.length && Arrays.equals(name, 0, watched.length, watched, 0, watched.length);
    }

    public boolean addsColumns() {
        return addsColumns;
    }

    /** Whether one of the fields may become a column, with a type that fits its values so far. */
    public boolean isInferringType() {
        return addsColumns && byName.values()
                .stream()
                .anyMatch(tally -> JsonShapes.hasType(tally.evidence.shapes()) && UnknownField.isPlainName(tally.name));
    }

    public int keptColumn() {
        return keptColumn;
    }

    /** Whether the values of the fields are stored, in a column of their own or in the kept one. */
    public boolean stores() {
        return addsColumns || keptColumn != NO_COLUMN;
    }

    public void beginMessage() {
        message++;
    }

    /** The serial number of the present message. */
    public long message() {
        return message;
    }

    /**
     * Counts a field of the present message, and keeps it if there is a column for that.
     *
     * @param known what was returned for this name last time
     * @param b     has its JSON value
     */
    public FieldTally note(@Nullable FieldTally known, byte[] name, byte[] b, int from, int end) {
        if (!watches(name)) {
            return unwatched;
        }
        boolean isKnown = known != null && !known.isRetired();
        long shapes = known != null && isKnown && !wantsShapes(known) ? 0 : JsonShapes.of(b, from, end);
        FieldTally tally = known != null && isKnown && !(addsColumns && isOthers(known)) ? known
                : find(name, JsonShapes.hasType(shapes));
        tally.count(message);
        Evidence old = tally.evidence;
        if (!isOthers(tally) && (old.example().isEmpty() || (wantsShapes(tally) && (shapes & ~old.shapes()) != 0))) {
            String example = JsonShapes.hasType(old.shapes()) ? old.example()
                    : cut(b, from, end, UnknownField.MAX_EXAMPLE_BYTES);
            tally.learn(new Evidence(example, old.shapes() | shapes, ""), message);
        }
        if (keptColumn == NO_COLUMN) {
            tally.interest = !wantsShapes(tally) ? Interest.NONE
                    : JsonShapes.hasArray(tally.evidence.shapes()) ? Interest.UNLESS_EMPTY : Interest.UNLESS_NULL;
        } else if (!addsColumns || JsonShapes.hasType(shapes)) {
            // A field without a value may become a column later. A part that is repaired then must get the same object.
            keep(name, b, from, end);
        }
        return tally;
    }

    private boolean wantsShapes(FieldTally tally) {
        return addsColumns || (!JsonShapes.hasType(tally.evidence.shapes()) && !isOthers(tally));
    }

    private static boolean isOthers(FieldTally tally) {
        return tally.name.equals(UnknownField.OTHERS);
    }

    /**
     * For a field whose type a schema declares. It is counted by its {@link #group}.
     *
     * @param example JSON, which may be cut off
     */
    public FieldTally declare(byte[] name, String type, ByteSink example) {
        FieldTally tally = find(name, !type.isEmpty());
        if (!isOthers(tally) && tally.evidence.declaredType().isEmpty()) {
            tally.learn(
                    new Evidence(cut(example.array(), 0, example.length(), UnknownField.MAX_EXAMPLE_BYTES), 0, type),
                    message);
        }
        return tally;
    }

    /** One tally for fields that always come together. */
    public FieldTally group(List<FieldTally> members) {
        if (groups.size() == MAX_NAMES) {
            dissolveGroups();
        }
        groups.add(new FieldTally("", members.stream().distinct().toList(), message));
        return groups.getLast();
    }

    private void dissolveGroups() {
        for (FieldTally group : groups) {
            group.members.forEach(member -> member.messages += group.messages);
            group.retire();
        }
        groups.clear();
    }

    private FieldTally find(byte[] bytes, boolean hasType) {
        String name = cut(bytes, 0, bytes.length, UnknownField.MAX_NAME_BYTES);
        // Names that can never be columns must not crowd out one that can.
        boolean hasRoom = byName.size() < MAX_NAMES || byName.containsKey(name)
                || (addsColumns && hasType && byName.size() < 3 * MAX_NAMES && UnknownField.isPlainName(name));
        return byName.computeIfAbsent(hasRoom ? name : UnknownField.OTHERS, absent -> {
            unplaced.add(new FieldTally(absent, List.of(), message));
            return unplaced.getLast();
        });
    }

    private static String cut(byte[] b, int from, int end, int maxBytes) {
        int last = Math.min(end, from + maxBytes);
        while (last < end && last > from && (b[last] & 0xC0) == 0x80) {
            last--; // not inside a character
        }
        return new String(b, from, last - from, StandardCharsets.UTF_8) + (last < end ? "…" : "");
    }

    /** Only where there is a {@link #keptColumn}. */
    public void beginRow() {
        kept.clear();
        row++;
    }

    /** The serial number of the row that was begun last. */
    long row() {
        return row;
    }

    /** Adds a watched field to the object of the present row, under its path from the watched Tuple on. */
    public void keep(byte[] name, byte[] b, int from, int end) {
        kept.put(',');
        TextEscapes.json(name, watched.length, name.length - watched.length, false, false, kept);
        kept.put(':');
        kept.put(b, from, end - from);
    }

    /**
     * Appends the object of the present row to its column.
     *
     * @param p where the row ends in the message, for errors
     */
    public void endRow(ValueReader column, int p) {
        if (kept.length() == 0) {
            kept.put(',');
        }
        kept.array()[0] = '{';
        kept.put('}');
        try {
            column.whole(kept.array(), 0, kept.length());
        } catch (ParseFailure e) {
            throw new ParseFailure(e.code(), e.getMessage() + " (while keeping the fields that no column takes)", p);
        }
    }

    /** Whether the present message is the first with some field, so that {@link #place} must be called. */
    public boolean needsPlace() {
        return !unplaced.isEmpty();
    }

    /** Records the origin of the present message. */
    public void place(UnknownField.Origin origin) {
        unplaced.forEach(tally -> tally.origin = origin);
        unplaced.clear();
    }

    /** The present message is broken, or will be read again. It is not counted, and does not affect the inferred types. */
    public void forgetMessage() {
        for (Collection<FieldTally> tallies : List.of(byName.values(), groups)) {
            for (FieldTally tally : tallies) {
                tally.forget(message);
                if (tally.firstMessage == message) {
                    tally.retire();
                }
            }
            tallies.removeIf(FieldTally::isRetired);
        }
        unplaced.clear();
    }

    /** Returns the fields in the order in which they came, and begins anew. Each message must have been placed or forgotten. */
    public List<UnknownField> take() {
        dissolveGroups();
        List<UnknownField> fields = new ArrayList<>();
        for (FieldTally tally : byName.values()) {
            Evidence seen = tally.evidence;
            fields.add(
                    new UnknownField(tally.name, tally.messages, Objects.requireNonNull(tally.origin), seen.example(),
                            seen.declaredType().isEmpty() ? JsonShapes.typeOf(seen.shapes()) : seen.declaredType()));
        }
        clear();
        return fields;
    }

    public void clear() {
        dissolveGroups();
        byName.values().forEach(FieldTally::retire);
        byName.clear();
        unplaced.clear();
    }
}
