# Types into the prompt of the command in argv, through a terminal. It needs the guide's stream.
import os
import pty
import select
import sys

pid, terminal = pty.fork()
if pid == 0:
    os.execvpe(sys.argv[1], sys.argv[1:], {**os.environ, "TERM": "xterm"})


def step(keys, expected):
    os.write(terminal, keys.encode())
    seen = b""
    while expected.encode() not in seen:
        assert select.select([terminal], [], [], 90)[0], f"no {expected!r} after {keys!r}: {seen}"
        seen += os.read(terminal, 4096)


step("", "sql> ")
step("SELECT cust FROM orders EMIT CHANGES;\r", "^")
# Tab completes, and the statement has two lines.
step("SELECT customer FROM large_o\t", "LARGE_ORDERS")
step("\rEMIT CHANGES;\r", "Hint: ")
# Ctrl-C ends the query, and then discards half a statement.
step("\x03", "sql> ")
step("DROP STREAM\r", "  -> ")
step("\x03", "sql> ")
step("SET 'auto.offset.reset' = 'earliest'; DEFINE least = '40';\r", "sql> ")
step("SELECT UCASE(customer) FROM orders WHERE total > ${least} EMIT CHANGES LIMIT 1;\r", "GRACE")
step("select 6 * 7 * 100 as n;\r", "4200")
step("exit\r", "exit")
assert os.waitpid(pid, 0)[1] == 0
