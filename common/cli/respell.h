// Rewrites a command line from Go's spellings into one that CLI11 reads without changing a byte:
//
//   -w=json mem add [1,2] --peer-urls=    becomes
//   member add --write-out=w=json =[1,2] --peer-urls=peer-urls=
//
// Each value and each argument gets a mark in front: the flag's name as typed, if any, and "=".
// Without the mark, CLI11 would give a meaning of its own to an empty value, "{}", "%%", "++",
// "[1,2]", "-5", and an argument that equals a command's name.
#pragma once

#include "common/cli/command.h"

namespace quorate::cli {

struct Found {
  Command* command = nullptr;
  Words rest;           // the words without the names of the commands
  std::string unknown;  // the word that names none of the command's subcommands, if any
};
// Finds the command that `words` name, as Go's cobra does. A name may be shortened as long as it
// fits only one command, and flags may stand before and between names. A command for which
// `needs_full_name` returns true matches only its whole name, and makes no shortened name
// ambiguous.
[[nodiscard]] Found match_command(Command& root, const Words& words,
                                  bool (*needs_full_name)(const Command&) = nullptr);

struct Respelled {
  Words words;  // for the root command; after an error, those up to the error
  std::optional<std::size_t> separator;  // the number of arguments before "--", if present
  std::string error;                     // in Go's words: "unknown flag: --x"
  std::string unknown_flag;              // the name in such an error, without dashes
};
// `words` are the flags and arguments of `command`.
[[nodiscard]] Respelled respell(const Command& command, const Words& words);

struct Marked {
  std::string name;
  std::string value;
};
[[nodiscard]] Marked unmark(const std::string& word);

// The flag that `word` names in Syntax::flag: -name, --name or --name=value.
[[nodiscard]] std::optional<Flag> find_go_flag(const Command& command, const std::string& word);

}  // namespace quorate::cli
