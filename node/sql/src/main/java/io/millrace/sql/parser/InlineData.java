package io.millrace.sql.parser;

/** Where SQL ends and the data of an INSERT begin, found without parsing. Stateless. */
public final class InlineData {
    private InlineData() {}

    /** Where the data begin; -1 if there are none in this text, which may be cut off anywhere. */
    public static int offset(byte[] statementAndData) {
        return Tokens.read(statementAndData, 0).dataOffset();
    }
}
