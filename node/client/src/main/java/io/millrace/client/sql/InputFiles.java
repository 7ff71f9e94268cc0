package io.millrace.client.sql;

import io.millrace.sql.parser.InfileClause;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.PatternSyntaxException;

/** The files of FROM INFILE. Each gets an INSERT of its own, because it may have a header. */
record InputFiles(InfileClause clause) {
    /** In order of name; at least one. The last part of the path may be a pattern. */
    List<Path> list() {
        try {
            Path path = Path.of(clause.path()).toAbsolutePath();
            List<Path> files = new ArrayList<>();
            if (Files.exists(path)) {
                files.add(path);
            } else if (path.getParent() != null && Files.isDirectory(path.getParent())) {
                try (DirectoryStream<Path> found = Files.newDirectoryStream(path.getParent(),
                        path.getFileName().toString())) {
                    found.forEach(files::add);
                }
            }
            files.removeIf(Files::isDirectory);
            if (files.isEmpty()) {
                throw new UserException(ErrorCode.FILE_DOESNT_EXIST, "There is no file " + path);
            }
            return files.stream().sorted().toList();
        } catch (IOException | InvalidPathException | PatternSyntaxException e) {
            throw unreadable(clause.path(), e);
        }
    }

    /** The node decompresses the file. */
    StatementBody insert(Path file) {
        String name = file.toString();
        String statement = clause.hasFormat() ? clause.statement()
                : clause.statement() + "\nFORMAT " + FileEndings.format(name)
                        .orElseThrow(() -> new UserException(ErrorCode.UNKNOWN_FORMAT,
                                "The name of " + file + " does not tell its format. Add FORMAT"));
        String encoding = FileEndings.encoding(name, clause.compression());
        return new StatementBody(() -> open(file), Map.of("query", statement),
                Map.of(StatementBody.ENCODING, encoding));
    }

    private static InputStream open(Path file) {
        try {
            return Files.newInputStream(file);
        } catch (IOException e) {
            throw unreadable(file.toString(), e);
        }
    }

    private static UserException unreadable(String name, Exception cause) {
        return new UserException(ErrorCode.CANNOT_OPEN_FILE, "Cannot read " + name + ": "
                + (cause instanceof AccessDeniedException ? "permission denied" : cause.getMessage()), cause);
    }
}
