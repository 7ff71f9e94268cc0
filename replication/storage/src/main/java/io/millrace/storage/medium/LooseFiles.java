package io.millrace.storage.medium;

import java.nio.file.Path;
import java.util.function.Function;

/**
 * Part files outside the database: detached parts and frozen parts.
 *
 * @param directory where they may be kept; hard links to the files of parts work there
 * @param opener    opens such a file; the caller closes it
 */
public record LooseFiles(Path directory, Function<Path, PartInput> opener) {}
