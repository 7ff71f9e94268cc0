/**
 * Reads files as people save them, for {@code INSERT … FORMAT Lenient}. Start at {@link io.millrace.formats.spreadsheet.LenientFile}.
 *
 * <h2>Steps</h2>
 * <ol>
 * <li>{@code KeptUpload} unpacks the file into a place from which it can be read again.
 * <li>{@code TextEncoding} finds the encoding; all later steps see UTF-8.
 * <li>{@code SheetLayout} finds separator and header in the first lines. JSON has neither.
 * <li>A {@code ColumnSurvey} for each column notes how its values are spelled, in all rows.
 * <li>{@code ColumnReading} decides from the surveys how each column is read, and {@code NewTable} what type it needs.
 * <li>{@code CellWriter} tries the columns of which the survey cannot promise that they fit.
 * <li>{@code CellWriter} makes the blocks.
 * </ol>
 *
 * <h2>Guarantees</h2>
 * What can be read in two ways is an {@code OpenQuestion}. What is left out or respelled is listed in {@code FileFindings}. A bad value is
 * found before the first block. The same file with the same columns gives the same blocks on every node, and each
 * {@code FileBlock} says which rows it has. Memory does not depend on the number of rows.
 */
@NullMarked
package io.millrace.formats.spreadsheet;

import org.jspecify.annotations.NullMarked;
