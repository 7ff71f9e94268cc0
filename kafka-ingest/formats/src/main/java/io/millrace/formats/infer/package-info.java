/**
 * Finds the format and the columns of data, as ClickHouse does. Start at {@link SchemaInference} and {@link FormatDetection}.
 *
 * <ol>
 * <li>A sampler of the format walks over the first rows of a {@link Sample}, or reads the schema that the data carry.
 * <li>Each value gives a {@link Guess}: {@link JsonGuesser} for JSON, {@link FieldGuesser} for other text.
 * <li>{@link GuessMerger} joins the guesses of a column, which {@link FoundColumns} keeps.
 * <li>{@link GuessedTypes} makes a type of each.
 * </ol>
 * A load and a proposed pipeline choose their types by other rules, which they share: {@link LosslessGuess} and {@link ColumnRules}.
 */
@NullMarked
package io.millrace.formats.infer;

import org.jspecify.annotations.NullMarked;
