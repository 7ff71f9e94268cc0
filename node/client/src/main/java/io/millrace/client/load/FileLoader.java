package io.millrace.client.load;

import io.millrace.api.terminal.TextTable;
import io.millrace.client.sql.ClientFailure;
import io.millrace.client.sql.NodeSession;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;

/** Sends files to a node, one after the other, and reports the results. Owned by one thread. */
final class FileLoader {
    private final NodeSession node;
    private final Map<String, String> settings;
    private final boolean isDryRun;
    private final PrintStream out;
    private final PrintStream err;
    private final boolean showsProgress;

    FileLoader(NodeSession node, Map<String, String> settings, boolean isDryRun, PrintStream out, PrintStream err,
            boolean showsProgress) {
        this.node = node;
        this.settings = Map.copyOf(settings);
        this.isDryRun = isDryRun;
        this.out = out;
        this.err = err;
        this.showsProgress = showsProgress;
    }

    /** Returns the exit status. */
    int load(List<LocalFile> files, InputStream in) throws InterruptedException {
        for (int i = 0; i < files.size(); i++) {
            LocalFile file = files.get(i);
            try {
                load(file, in);
            } catch (ClientFailure | IOException | UncheckedIOException e) {
                out.flush();
                if (files.size() > 1 && !isDryRun) {
                    err.println("Loaded: " + listed(files.subList(0, i)) + ". Failed: " + file.shown() + ". Not begun: "
                            + listed(files.subList(i + 1, files.size())) + ".");
                }
                err.println(file.shown() + ": " + (e instanceof ClientFailure ? "" : "Cannot read it: ")
                        + TextTable.oneLine(String.valueOf(e.getMessage())));
                return 1;
            }
        }
        return 0;
    }

    private static String listed(List<LocalFile> files) {
        return files.isEmpty() ? "none" : files.stream().map(LocalFile::shown).collect(Collectors.joining(", "));
    }

    private void load(LocalFile file, InputStream in) throws ClientFailure, IOException, InterruptedException {
        boolean isNew = node.rows("EXISTS TABLE " + file.table()).getFirst().path("result").asInt() == 0;
        boolean isInput = file.path().equals(LocalFile.INPUT);
        if (!isInput && Files.isRegularFile(Path.of(file.path()))) {
            load(file, Path.of(file.path()), isNew);
            return;
        }
        // A pipe can be read only once, and may have to be sent twice.
        Path copy = Files.createTempFile("millrace-load-", "");
        copy.toFile().deleteOnExit();
        try {
            try (InputStream pipe = isInput ? in : Files.newInputStream(Path.of(file.path()));
                    OutputStream to = Files.newOutputStream(copy)) {
                pipe.transferTo(to);
            }
            load(file, copy, isNew);
        } finally {
            Files.delete(copy);
        }
    }

    private void load(LocalFile file, Path content, boolean isNew)
            throws ClientFailure, IOException, InterruptedException {
        String table = TextTable.oneLine(file.table());
        if (isNew || isDryRun) {
            LoadAnswer found = send(file, content, true);
            out.print(found.findings(file.shown()));
            Optional<String> question = found.question();
            if (question.isPresent()) {
                throw new ClientFailure(question.get() + " Nothing of the file was loaded.");
            }
            Optional<String> create = found.statement();
            create.ifPresent(statement -> out.print(LoadAnswer.shown(statement)));
            if (isDryRun) {
                out.print(found.preview());
                out.println(file.shown() + ": " + found.count("rows").map(LoadAnswer::rows).orElse("its rows")
                        + " would go into the " + (isNew ? "new" : "existing") + " table " + table + ".");
                return;
            }
            if (create.isPresent()) {
                var _ = node.rows(create.get());
            }
        }
        LoadAnswer done = send(file, content, false);
        if (!isNew) {
            out.print(done.findings(file.shown()));
        }
        out.println(file.shown() + ": " + done.outcome((isNew ? "the new table " : "") + table));
        node.takeNotices().forEach(notice -> err.println(TextTable.oneLine(notice)));
        out.flush();
    }

    private LoadAnswer send(LocalFile file, Path content, boolean isOnlyChecked)
            throws ClientFailure, IOException, InterruptedException {
        Map<String, String> all = new HashMap<>(settings);
        all.put("load_file_name", file.name());
        all.put("load_dry_run", isOnlyChecked ? "1" : "0");
        String queryId = UUID.randomUUID().toString();
        try (LoadProgress progress = new LoadProgress(err, file.shown(), Files.size(content))) {
            if (showsProgress) {
                progress.follow(node, queryId);
            }
            return new LoadAnswer(node.send("INSERT INTO " + file.table() + " FORMAT Lenient",
                    () -> progress.counted(open(content)), all, queryId));
        }
    }

    private static InputStream open(Path file) {
        try {
            return Files.newInputStream(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
