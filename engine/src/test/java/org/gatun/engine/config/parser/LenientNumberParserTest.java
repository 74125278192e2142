package org.gatun.engine.config.parser;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LenientNumberParserTest {
    @ParameterizedTest
    @CsvSource({"12,12", "' \t7x',7", "-5ms,-5", "+1.9,1", "18446744073709551615,-1", "007,7"})
    void shouldParseLeadingInteger(final String text, final long expected) {
        assertEquals(OptionalLong.of(expected), LenientNumberParser.integer(text));
    }

    @ParameterizedTest
    @CsvSource({"1.5,1.5", "' .25%',0.25", "3.,3", "-2e-1x,-0.2", "1e,1"})
    void shouldParseLeadingReal(final String text, final double expected) {
        assertEquals(OptionalDouble.of(expected), LenientNumberParser.real(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "x1", "-", "+-1"})
    void shouldReturnEmptyWithoutLeadingNumber(final String text) {
        assertEquals(OptionalLong.empty(), LenientNumberParser.integer(text));
        assertEquals(OptionalDouble.empty(), LenientNumberParser.real(text));
    }

    @Test
    void shouldNotParseLoneDotAsReal() {
        assertEquals(OptionalDouble.empty(), LenientNumberParser.real("."));
    }
}
