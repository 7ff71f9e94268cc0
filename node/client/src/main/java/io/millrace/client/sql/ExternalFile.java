package io.millrace.client.sql;

import io.millrace.api.http.FormLimit;
import io.millrace.api.terminal.UsageException;
import io.millrace.client.sql.SqlArguments.Given;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * One {@code --external} with the options that follow it: a file that each statement gets as a table.
 *
 * @param path {@code -} for standard input
 * @param columns types, with or without names
 */
record ExternalFile(String path, String name, String format, String columns) {
    private static final Set<String> OPTIONS = Set.of("file", "name", "format", "structure", "types");

    /** Removes their options from the list. A second --format or --file is the client's own again. */
    static List<ExternalFile> take(List<Given> options) {
        List<ExternalFile> files = new ArrayList<>();
        Deque<Given> rest = new ArrayDeque<>(options);
        options.clear();
        while (!rest.isEmpty()) {
            Given option = rest.removeFirst();
            if (option.name().equals("external")) {
                Map<String, String> values = new HashMap<>();
                while (!rest.isEmpty() && OPTIONS.contains(rest.getFirst().name())
                        && !values.containsKey(rest.getFirst().name())) {
                    values.put(rest.getFirst().name(), rest.removeFirst().text());
                }
                files.add(of(values));
            } else if (Set.of("name", "structure", "types").contains(option.name())) {
                throw new UsageException("--" + option.name() + " must follow --external");
            } else {
                options.add(option);
            }
        }
        return files;
    }

    private static ExternalFile of(Map<String, String> values) {
        String path = values.get("file");
        String columns = values.getOrDefault("structure", values.get("types"));
        if (path == null || columns == null) {
            throw new UsageException("--external must be followed by --file, and by --structure or --types");
        }
        String name = values.getOrDefault("name", "_data");
        if (!name.matches("\\w+")) {
            throw new UsageException("--name is '" + name + "', but may have only letters, digits and _");
        }
        return new ExternalFile(path, name, values.getOrDefault("format", "TabSeparated"), columns);
    }

    boolean isInput() {
        return path.equals("-");
    }

    /** Reads the files, once. The result makes a form of them and a statement. */
    static Function<String, StatementBody> load(List<ExternalFile> files, InputStream input) throws IOException {
        if (files.isEmpty()) {
            return StatementBody::of;
        }
        Map<ExternalFile, byte[]> contents = new LinkedHashMap<>();
        for (ExternalFile file : files) {
            contents.put(file, file.read(input));
        }
        return formOf(contents);
    }

    /** Returns what makes a form of these tables and a statement. */
    static Function<String, StatementBody> formOf(Map<ExternalFile, byte[]> contents) {
        String boundary = UUID.randomUUID().toString();
        String part = "--" + boundary + "\r\nContent-Disposition: form-data; name=\"";
        Map<String, String> parameters = new HashMap<>();
        ByteArrayOutputStream form = new ByteArrayOutputStream();
        contents.forEach((file, content) -> {
            parameters.put(file.name + "_structure", file.columns);
            parameters.put(file.name + "_format", file.format);
            form.writeBytes((part + file.name + "\"; filename=\"data\"\r\n\r\n").getBytes(StandardCharsets.UTF_8));
            form.writeBytes(content);
            form.writeBytes(new byte[] {'\r', '\n'});
        });
        byte[] tables = form.toByteArray();
        return statement -> new StatementBody(() -> new SequenceInputStream(new ByteArrayInputStream(tables),
                StatementBody.streamOf(part + "query\"\r\n\r\n" + statement + "\r\n--" + boundary + "--\r\n")),
                parameters, Map.of("Content-Type", "multipart/form-data; boundary=" + boundary));
    }

    /** A file that is cut off here is too large, and the node refuses it. */
    private byte[] read(InputStream input) throws IOException {
        try (InputStream in = isInput() ? input : Files.newInputStream(Path.of(path))) {
            return in.readNBytes(FormLimit.MAX_BYTES + 1);
        }
    }
}
