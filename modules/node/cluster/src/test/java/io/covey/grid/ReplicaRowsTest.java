package io.covey.grid;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaRowsTest {
    private static List<@Nullable String> row(String letters) {
        List<@Nullable String> row = new ArrayList<>();
        letters.chars().forEach(letter -> row.add(letter == '-' ? null : Character.toString(letter)));
        return row;
    }

    @ParameterizedTest
    @CsvSource({
        "AB, ABDC-, ABCD, ABDC-", // unchanged
        "AB, AB-DE, ABDE, ABED-", // a member has left
        "AE, ABCD-, ABCDE, AECDB", // a new member takes a replica
        "AC, ABCD-, ABCD, AC-D-", // B and C would trade indexes
        "AC, AC-D-, ABCD, ACBD-", // the next rebalancing
        "CA, ABCD-, ABCD, CA-D-", // a cycle of three
        "AF, ABCDE, ABCDEF, AFCDE" // more members than indexes
    })
    void extendsTheHoldersWithoutCycles(String holders, String current, String members, String expected) {
        assertThat(ReplicaRows.extend(List.of(holders.split("", 0)), row(current), List.of(members.split("", 0))))
                .isEqualTo(row(expected));
    }
}
