// The SQL dialect of EMQX's rule engine. Operators repeat in loops instead of by left recursion, so that a long chain
// of them does not make a deep tree.
grammar RuleSql;

options { caseInsensitive = true; }

statement
    : (SELECT selected=fields | FOREACH selected=fields (DO each=fields)? (INCASE incase=expression)?)
      FROM source (',' source)* (WHERE where=expression)? ';'? EOF
    ;

condition   : expression ';'? EOF ;

source      : QUOTED_NAME | STRING | NAME ;
fields      : field (',' field)* ;
field       : '*' | expression (AS? alias=path)? ;

expression  : conjunction (OR conjunction)* ;
conjunction : negation (AND negation)* ;
negation    : NOT negation | comparison ;
comparison  : sum (COMPARISON sum | NOT? IN '(' expressions ')')? ;
sum         : product (operators+=('+' | '-') product)* ;
product     : signed (operators+=('*' | '/' | DIV | MOD) signed)* ;
signed      : sign=('+' | '-') signed | primary ;

primary
    : literal=(STRING | INTEGER | FLOAT)
    | call
    | path range?
    | range
    | array
    | conditional
    | '(' expression ')'
    ;

call        : name=(NAME | MOD) '(' expressions? ')' ;
array       : '[' expressions? ']' ;
expressions : expression (',' expression)* ;
conditional : CASE subject=expression? (WHEN tests+=expression THEN results+=expression)+ (ELSE otherwise=expression)? END ;

path        : root=(NAME | QUOTED_NAME) selector* ;
selector    : '.' key | '[' expression ']' ;
range       : '[' bound '..' bound ']' ;
bound       : ('+' | '-')? INTEGER ;

// FLOAT, because the lexer reads the two keys in registers.1.2 as one number.
key
    : NAME | QUOTED_NAME | STRING | INTEGER | FLOAT
    | SELECT | FOREACH | DO | INCASE | FROM | WHERE | AS | AND | OR | NOT | IN | CASE | WHEN | THEN | ELSE | END | DIV | MOD
    ;

SELECT  : 'SELECT' ;
FOREACH : 'FOREACH' ;
DO      : 'DO' ;
INCASE  : 'INCASE' ;
FROM    : 'FROM' ;
WHERE   : 'WHERE' ;
AS      : 'AS' ;
AND     : 'AND' ;
OR      : 'OR' ;
NOT     : 'NOT' ;
IN      : 'IN' ;
CASE    : 'CASE' ;
WHEN    : 'WHEN' ;
THEN    : 'THEN' ;
ELSE    : 'ELSE' ;
END     : 'END' ;
DIV     : 'DIV' ;
MOD     : 'MOD' ;

COMPARISON  : '=' | '=~' | '!=' | '<>' | '<' | '<=' | '>' | '>=' ;
NAME        : [A-Z_] [A-Z0-9_$@~]* ;
QUOTED_NAME : '"' (~'"' | '""')* '"' ;
STRING      : '\'' (~'\'' | '\'\'')* '\'' ;
INTEGER     : [0-9]+ ;
FLOAT       : [0-9]+ ('.' [0-9]+)? ('E' [+-]? [0-9]+)? ;
COMMENT     : '--' ~[\r\n]* -> skip ;
SPACE       : [ \t\r\n]+ -> skip ;

// Lets the parser report every error, with its position.
UNEXPECTED  : . ;
