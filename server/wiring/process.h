// Sets up the server's process: standard files, signals, and the report of why it ends.
#pragma once

#include <string_view>
#include <vector>

#include "server/config/load/load.h"

namespace quorate {

// Opens /dev/null as standard input, output and error where they are closed. Otherwise the next
// file would get one of these numbers, and log lines could end up in the database.
void open_standard_files();

// Our image has the server as its entry point, but etcd's image has none. So its users begin a
// command with a program: `etcd --name=a`, or `/usr/local/bin/etcdctl get key`. This drops a first
// argument that names the server. If it names another of our programs, that replaces the process.
// In the image, so does any other program that exists.
void follow_program_name(int& argc, char**& argv);

// Hides the passwords of the command line from `ps`. `argv` then points to intact copies.
void hide_passwords(int argc, char** argv);

// Ignores the signals that only notify, such as SIGPIPE. Their default action ends the process
// (signal(7)). etcd ignores them too.
void ignore_notices();

// Makes SIGHUP a notice if the server has an audit log or a log file, because logrotate sends it to
// such servers. Any other server still ends when its terminal closes.
void choose_meaning_of_hangup(const config::LogConfig& log);
// The notices that the running server acts on: SIGUSR1, and SIGHUP if it is a notice.
[[nodiscard]] std::vector<int> heeded_notices();

// The signals that ask the server to end: SIGTERM, SIGINT and SIGHUP. SIGHUP is left out if it is a
// notice, or if the process was started with it ignored, as nohup(1) does.
[[nodiscard]] std::vector<int> requests_to_end();

// Makes those signals end the process at once, for the time in which no loop watches them. Process
// 1 of a container gets no default actions (pid_namespaces(7)), so there a handler exits.
void end_at_once_on_request();

// Replaces the process with a new run of the same program, under the same process id. Throws
// std::runtime_error if that fails.
[[noreturn]] void start_again(const config::Loaded& loaded, char** argv);

// From now on the log says why the process aborts, and a process that aborts or crashes first waits
// until its log is written. Requires: `loaded` stays where it is until the process ends.
void report_fatal_to_log(const config::Loaded& loaded);

// Prints why the process ends, after the program's name: "quorate: ..".
void print_reason(std::string_view why);

// Says why the server ends: in the log and, if that goes elsewhere, on standard error.
void say_fatal(const config::Loaded& loaded, std::string_view why);

}  // namespace quorate
