#!/usr/bin/env escript
%%! +sbwt none +sbwtdcpu none +sbwtdio none
%% Checks files of Erlang expressions, as "rabbitmqctl eval" and file:eval/1 take them, for syntax errors and unbound variables. It runs none of them.

main(Files) ->
    Errors = [{File, Error} || File <- Files, Error <- errors(File)],
    [io:format("~ts:~w: ~ts~n", [File, Line, Module:format_error(Reason)]) || {File, {Line, Module, Reason}} <- Errors],
    halt(min(length(Errors), 1)).

errors(File) ->
    {ok, Text} = file:read_file(File),
    case erl_scan:string(unicode:characters_to_list(Text)) of
        {ok, Tokens, _} -> sequences(Tokens);
        {error, Error, _} -> [Error]
    end.

%% Each sequence of expressions ends with a full stop.
sequences([]) -> [];
sequences(Tokens) ->
    case lists:splitwith(fun(Token) -> element(1, Token) =/= dot end, Tokens) of
        {Sequence, [Dot | Rest]} -> sequence(Sequence ++ [Dot]) ++ sequences(Rest);
        {Unfinished, []} -> sequence(Unfinished)
    end.

sequence(Tokens) ->
    case erl_parse:parse_exprs(Tokens) of
        {error, Error} -> [Error];
        {ok, Expressions} ->
            case erl_lint:exprs(Expressions, []) of
                {ok, _Warnings} -> [];
                {error, Errors, _Warnings} -> [Error || {_, InFile} <- Errors, Error <- InFile]
            end
    end.
