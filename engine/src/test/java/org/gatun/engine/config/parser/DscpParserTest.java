package org.gatun.engine.config.parser;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DscpParserTest {
    @ParameterizedTest
    @CsvSource({
        "cs0, 0",
        "cs7, 56",
        "af11, 10",
        "af41, 34",
        "af43, 38",
        "ef, 46",
        "0, 0",
        "63, 63",
        "0x2e, 46",
        "056, 46",
        "64, -1",
        "-1, -1",
        "08, -1",
        "af44, -1",
        "cs8, -1",
        "EF, -1"
    })
    void shouldParseNamesAndNumbers(final String text, final int value) {
        assertEquals(value, DscpParser.parse(text));
    }
}
