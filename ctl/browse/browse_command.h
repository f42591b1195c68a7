// What the commands of this folder share: the connection, the output format and hints.
#pragma once

#include "ctl/browse/source_flags.h"
#include "ctl/browse/text/shown.h"
#include "ctl/v3/client/time_flag.h"
#include "ctl/v3/client_command.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::browse {

// Bounds the memory for a page of keys. A Cursor asks for fewer keys if a page is larger.
inline constexpr std::size_t kResponseBytesMax = std::size_t{32} << 20;

// A client that accepts no larger response, unless the user's flags ask for it.
Outcome<std::unique_ptr<v3::Client>> connect_for_pages(
    v3::Context& context, std::size_t response_bytes_max = kResponseBytesMax);

// True if `prefix` ends with a word, and `key` is not in the folder of that name: "app" and
// "apple/port". Requires: the key begins with the prefix.
[[nodiscard]] bool is_neighbour(const std::string& prefix, const std::string& key);

// True if `ls PATH` of v2 would list something. False also if v2 is off or does not tell.
[[nodiscard]] bool has_v2_keys(v3::Context& context, v3::Client& client, const std::string& path);

// Of a plan that a person reads before it is carried out.
inline constexpr std::int64_t kListedStepsMax = 40;
inline constexpr const char* kNothingChanged = ". Nothing was changed";

// Asks "QUESTION? [y/N]" on standard error, and reads the reply from standard input.
[[nodiscard]] bool confirm(v3::Context& context, const std::string& question);

// All that one run of a command works with.
struct Run {
  v3::Context& context;
  const Sources& sources;
  Style style;
  std::string program;

  [[nodiscard]] Source& source() const { return sources.named(); }
  // Requires: the run has a server.
  [[nodiscard]] Store& store() const { return *sources.server; }

  // Prints a line on standard error if that wants notes.
  void hint(const std::string& text) const;
  // Says why the output is empty: as a hint for a server, and also to a pipe for a backup.
  void report_empty(const std::string& text) const;
  // Ends a list of changes, whose last one has the revision `oldest`. Says on standard error what
  // the list lacks, and completes `json` in that format.
  void end_changes(const Coverage& coverage, std::int64_t oldest, JsonList& json) const;
  void warn_of_neighbour(const std::string& prefix, const std::string& key) const;
  // A command line of this program for a message: "quoratectl WORDS ARGS", with any --from-file.
  [[nodiscard]] std::string command(const std::string& words,
                                    const std::vector<std::string>& args = {}) const;
  // The flags that name the backup, each after a space. `history` replaces the user's choice.
  [[nodiscard]] std::string backup_flags(const std::string& history = {}) const;
};

class BrowseCommand : public v3::ClientCommand {
 public:
  explicit BrowseCommand(About about);

  // Checks the command line, connects, and calls browse().
  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override;

 protected:
  // The first part of run(), for a command that needs the settled output flags. It may be repeated.
  Outcome<> prepare(v3::Context& context, const std::vector<std::string>& args);
  void add_backup_flags() { source_.add_to(flags()); }
  [[nodiscard]] bool has_backup() const { return source_.has_backup(); }

 private:
  [[nodiscard]] Outcome<> check_usage(const std::vector<std::string>& args) const;
  [[nodiscard]] Outcome<Style> style_of(const v3::OutputFlags& output) const;
  [[nodiscard]] virtual ServerUse server_use() const { return ServerUse::none; }
  // Returns what is wrong with the arguments and flags, or an empty string.
  [[nodiscard]] virtual std::string mistake(const std::vector<std::string>& args) const = 0;
  // run() lets them read the member's clock, and then asks for a mistake again.
  [[nodiscard]] virtual std::vector<v3::TimeFlag*> time_flags() { return {}; }
  virtual Status browse(const Run& run, const std::vector<std::string>& args) = 0;

  SourceFlags source_;
};

}  // namespace quorate::ctl::browse
