package io.millrace.client.sql;

import io.millrace.api.http.ResponseCompression;
import io.millrace.sql.parser.OutfileClause;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The file of INTO OUTFILE. It is opened at the first byte, so a statement that is refused changes nothing. */
final class ResultFile extends ResultSink {
    private static final int DEFAULT_LEVEL = 3;

    private final OutfileClause clause;
    private final OutputStream screen;
    private final Path path;
    private final ResponseCompression compression;
    private @Nullable OutputStream file;

    /**
     * @param screen gets a copy under AND STDOUT
     * @throws UserException if the clause cannot be obeyed
     */
    ResultFile(OutfileClause clause, OutputStream screen) {
        this.clause = clause;
        this.screen = screen;
        this.compression = FileEndings.compression(clause.path(), clause.compression());
        this.path = checkedPath(clause);
        if (compression != ResponseCompression.NONE && clause.ifExists() == OutfileClause.IfExists.APPEND) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "Cannot APPEND to the compressed file " + path);
        }
        clause.level().ifPresent(this::checkLevel);
    }

    private void checkLevel(int level) {
        if (compression != ResponseCompression.GZIP && compression != ResponseCompression.DEFLATE
                && compression != ResponseCompression.BROTLI) {
            throw new UserException(ErrorCode.NOT_IMPLEMENTED, "LEVEL is supported only for gzip, deflate and br");
        }
        if (level < 1 || level > 9) {
            throw new UserException(ErrorCode.BAD_ARGUMENTS, "LEVEL is " + level + ", but must be from 1 to 9");
        }
    }

    private static Path checkedPath(OutfileClause clause) {
        Path path;
        try {
            path = Path.of(clause.path()).toAbsolutePath();
        } catch (InvalidPathException e) {
            throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "Cannot write the file: " + e.getMessage(), e);
        }
        Path folder = path.getParent();
        if (folder == null || Files.isDirectory(path)) {
            throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "Cannot write " + path + ": it is a directory");
        }
        if (!Files.isDirectory(folder)) {
            throw new UserException(ErrorCode.FILE_DOESNT_EXIST,
                    "Cannot write " + path + ": its directory does not exist");
        }
        boolean exists = Files.exists(path);
        if (exists && clause.ifExists() == OutfileClause.IfExists.FAIL) {
            throw new UserException(ErrorCode.FILE_ALREADY_EXISTS,
                    "File " + path + " exists. Add APPEND or TRUNCATE after its name");
        }
        if (!Files.isWritable(exists ? path : folder)) {
            throw new UserException(ErrorCode.CANNOT_OPEN_FILE, "Cannot write " + path + ": permission denied");
        }
        return path;
    }

    Optional<String> format() {
        return FileEndings.format(clause.path());
    }

    @Override
    public void write(byte[] bytes, int from, int count) throws IOException {
        open().write(bytes, from, count);
        if (clause.alsoStdout()) {
            screen.write(bytes, from, count);
        }
    }

    /** Call this after success: an empty result makes a file too. */
    void finish() throws IOException {
        open().flush();
    }

    private OutputStream open() throws IOException {
        if (file == null) {
            StandardOpenOption mode = switch (clause.ifExists()) {
                case FAIL -> StandardOpenOption.CREATE_NEW;
                case APPEND -> StandardOpenOption.APPEND;
                case TRUNCATE -> StandardOpenOption.TRUNCATE_EXISTING;
            };
            file = compression.open(
                    new BufferedOutputStream(Files.newOutputStream(path, StandardOpenOption.CREATE, mode)),
                    clause.level().orElse(DEFAULT_LEVEL));
        }
        return file;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
