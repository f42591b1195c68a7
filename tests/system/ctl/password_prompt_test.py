"""A password is not echoed while it is typed, and an interrupt restores the terminal."""

import os
import pty
import signal
import sys
import termios


def shows_input(terminal):
    return termios.tcgetattr(terminal)[3] & termios.ECHO != 0


def interrupted_by(program, interrupt, ignored=()):
    """Interrupts the program at its password prompt and returns how the process ended."""
    process, terminal = pty.fork()
    if process == 0:
        for number in (signal.SIGINT, signal.SIGQUIT, signal.SIGTERM):
            signal.signal(number, signal.SIG_IGN if number in ignored else signal.SIG_DFL)
        os.execv(program, [program, "--endpoints=127.0.0.1:1", "user", "add", "somebody"])
    prompt = b""
    while b":" not in prompt:
        prompt += os.read(terminal, 100)
    while shows_input(terminal):  # the program prints the prompt before it turns echo off
        pass
    interrupt(process, terminal)
    _, status = os.waitpid(process, 0)
    if not shows_input(terminal):
        sys.exit("the terminal was left silent")
    os.close(terminal)
    return os.WTERMSIG(status) if os.WIFSIGNALED(status) else f"exit {os.WEXITSTATUS(status)}"


def main():
    for name, interrupt, expected in (
        ("Ctrl-C", lambda _, terminal: os.write(terminal, b"secret\x03"), signal.SIGINT),
        ("Ctrl-\\", lambda _, terminal: os.write(terminal, b"\x1c"), signal.SIGQUIT),
        ("kill", lambda process, _: os.kill(process, signal.SIGTERM), signal.SIGTERM),
    ):
        ended = interrupted_by(sys.argv[1], interrupt)
        if ended != expected:
            sys.exit(f"{name}: expected {expected!r}, the process ended with {ended!r}")
    ended = interrupted_by(sys.argv[1], lambda _, terminal: os.write(terminal, b"\x1c\x03"),
                           ignored=[signal.SIGQUIT])
    if ended != signal.SIGINT:
        sys.exit(f"an ignored signal and Ctrl-C: the process ended with {ended!r}")


if __name__ == "__main__":
    main()
