package io.millrace.formats.protobuf.schema;

import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A .proto file with its imports. Immutable. */
public final class ProtoSchema {
    private final ProtoNames names = new ProtoNames();
    private final String file;
    private final String text;
    private final ProtoParser.Parsed root;

    /**
     * @param imports gives the text of an imported file, or throws
     * @throws UserException CANNOT_PARSE_PROTOBUF_SCHEMA (434), with file, line and column
     */
    public ProtoSchema(String file, String text, UnaryOperator<String> imports) {
        this.file = file;
        this.text = text;
        this.root = ProtoParser.parse(file, text, names);
        Set<String> seen = new HashSet<>(Set.of(file));
        Deque<String> wanted = new ArrayDeque<>(root.imports());
        while (!wanted.isEmpty()) {
            String path = wanted.removeFirst();
            if (seen.add(path)) {
                String known = WellKnownFiles.text(path);
                wanted.addAll(ProtoParser.parse(path, known == null ? imports.apply(path) : known, names).imports());
            }
        }
        names.link();
    }

    public String text() {
        return text;
    }

    /** Whether the file imports only well-known files. */
    public boolean isSelfContained() {
        return root.imports().stream().allMatch(path -> WellKnownFiles.text(path) != null);
    }

    /** @param name with or without the package */
    public @Nullable ProtoMessage find(String name) {
        ProtoMessage message = names.message(ProtoNames.join(root.packageName(), name));
        return message == null ? names.message(name) : message;
    }

    /** As {@link #find}, or BAD_ARGUMENTS (36). */
    public ProtoMessage require(String name) {
        ProtoMessage message = find(name);
        if (message == null) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "There is no message '" + name + "' in '" + file
                    + "'. It has " + root.messages().stream().map(ProtoMessage::fullName).toList());
        }
        return message;
    }

    /** @param indexes not empty; [1, 0] is the first message inside the second one of the file */
    public ProtoMessage at(List<Integer> indexes) {
        List<ProtoMessage> level = root.messages();
        ProtoMessage message = null;
        for (int index : indexes) {
            if (index < 0 || index >= level.size()) {
                throw new UserException(ErrorCode.INCORRECT_DATA,
                        "There is no message with the indexes " + indexes + " in '" + file + "'");
            }
            message = level.get(index);
            level = message.nested;
        }
        return Objects.requireNonNull(message);
    }

    /** The reverse of {@link #at}; empty for an imported message. */
    public List<Integer> indexesOf(ProtoMessage message) {
        return indexesOf(message, root.messages());
    }

    private static List<Integer> indexesOf(ProtoMessage message, List<ProtoMessage> level) {
        for (int i = 0; i < level.size(); i++) {
            List<Integer> inner = indexesOf(message, level.get(i).nested);
            if (level.get(i).equals(message) || !inner.isEmpty()) {
                return Stream.concat(Stream.of(i), inner.stream()).toList();
            }
        }
        return List.of();
    }
}
