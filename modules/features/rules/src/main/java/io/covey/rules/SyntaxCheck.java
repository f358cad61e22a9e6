package io.covey.rules;

import io.covey.rules.value.Values;
import java.util.Locale;
import java.util.stream.Collectors;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.DefaultErrorStrategy;
import org.antlr.v4.runtime.Parser;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.RecognitionException;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.misc.IntervalSet;

/** Runs the generated parser, and turns its first error into a {@link RuleSyntaxException}. */
final class SyntaxCheck extends DefaultErrorStrategy {
    static final int LENGTH_MAX = 65_536;
    static final int NESTING_MAX = 64;

    /** The grammar rules from one expression to a nested one, at most. They bound the stack of every later stage. */
    private static final int RULES_PER_LEVEL = 10;

    private SyntaxCheck() {}

    static RuleSqlParser.StatementContext parse(String sql) {
        return parser(sql).statement();
    }

    static RuleSqlParser.ExpressionContext parseExpression(String sql) {
        RuleSqlParser parser = parser(sql);
        if (parser.getCurrentToken().getType() == RuleSqlLexer.SELECT) {
            throw error(parser.getCurrentToken(), "unexpected SELECT; write only the expression after WHERE");
        }
        return parser.condition().expression();
    }

    private static RuleSqlParser parser(String sql) {
        if (sql.length() > LENGTH_MAX) {
            throw RuleSyntaxException.at(sql, LENGTH_MAX, "a rule can have at most " + LENGTH_MAX + " characters");
        }
        RuleSqlParser parser = new RuleSqlParser(new CommonTokenStream(new RuleSqlLexer(CharStreams.fromString(sql)))) {
            @Override
            public void enterRule(ParserRuleContext context, int state, int rule) {
                if (context.depth() > (NESTING_MAX + 2) * RULES_PER_LEVEL) {
                    throw error(getCurrentToken(), "expressions are nested more than " + NESTING_MAX + " levels deep");
                }
                super.enterRule(context, state, rule);
            }
        };
        parser.removeErrorListeners();
        parser.setErrorHandler(new SyntaxCheck());
        return parser;
    }

    static RuleSyntaxException error(Token token, String problem) {
        return new RuleSyntaxException(token.getLine(), token.getCharPositionInLine() + 1, problem);
    }

    @Override
    public void reportError(Parser parser, RecognitionException e) {
        // After looking ahead, the parser knows only what it expected at the first of those tokens.
        Token token = e.getOffendingToken();
        throw unexpected(token, token.equals(parser.getCurrentToken()) ? e.getExpectedTokens() : new IntervalSet());
    }

    @Override
    public Token recoverInline(Parser parser) {
        if (parser.getCurrentToken().getText().equals("/")
                && parser.getContext() instanceof RuleSqlParser.StatementContext statement
                && statement.FROM() != null) {
            throw error(parser.getCurrentToken(), "unexpected /; a Topic Filter needs quotes");
        }
        throw unexpected(parser.getCurrentToken(), parser.getExpectedTokens());
    }

    @Override
    public void sync(Parser parser) {
        // The default skips tokens to recover. Without it, the next match reports the error.
    }

    private static RuleSyntaxException unexpected(Token token, IntervalSet expected) {
        String text = token.getText();
        if (token.getType() == RuleSqlLexer.UNEXPECTED && (text.equals("'") || text.equals("\""))) {
            return error(token, "the quote is not closed");
        }
        String found = token.getType() == Token.EOF ? "end of the rule" : Values.excerpt(text);
        String advice = switch (text.toUpperCase(Locale.ROOT)) {
            case "LIKE" -> "; use regex_match(), or =~ for topics";
            case "IS" -> "; use is_null() or is_not_null()";
            case "BETWEEN" -> "; use >= and <=";
            default -> expected.isNil() ? "" : "; expected " + describe(expected);
        };
        return error(token, "unexpected " + found + advice);
    }

    private static String describe(IntervalSet expected) {
        if (expected.contains(RuleSqlLexer.CASE)) {
            return expected.contains(RuleSqlLexer.SELECT) ? "a field name" : "an expression";
        }
        if (expected.contains(RuleSqlLexer.QUOTED_NAME)) {
            return expected.contains(RuleSqlLexer.STRING) ? "a Topic Filter in quotes" : "a name";
        }
        return expected.toList().stream()
                .map(type -> type == Token.EOF
                        ? "the end of the rule"
                        : RuleSqlLexer.VOCABULARY.getDisplayName(type).replace("'", ""))
                .collect(Collectors.joining(" or "));
    }
}
