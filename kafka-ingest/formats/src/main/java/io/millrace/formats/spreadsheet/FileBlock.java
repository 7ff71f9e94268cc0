package io.millrace.formats.spreadsheet;

import io.millrace.formats.input.BlockBuilder;

/**
 * Consecutive rows of a file.
 *
 * @param place which of the file's rows they are, in letters, digits and {@code _}. Two readings of one file that agree in it, and in
 *              the places of all blocks before, have taken the same rows
 */
public record FileBlock(BlockBuilder rows, String place) {}
