#include "ctl/transfer/import_source.h"

#include <cctype>
#include <filesystem>
#include <ostream>

#include <fmt/format.h>

#include "ctl/shell/io/terminal.h"
#include "ctl/shell/io/transfer_progress.h"
#include "ctl/transfer/batch_writer.h"
#include "ctl/transfer/documents.h"
#include "ctl/transfer/duplicates.h"
#include "ctl/transfer/entry_builder.h"
#include "ctl/transfer/read/readers.h"

namespace quorate::ctl::transfer {
namespace {

std::optional<Dialect> dialect_named_by(std::optional<Format> format) {
  if (format == Format::etcd) return Dialect::etcd;
  if (format == Format::kv) return Dialect::page;
  return std::nullopt;
}

void warn_of_joined_words(const std::string& prefix, const std::string& key, SourceFacts& facts) {
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  if (prefix.empty() || !is_in_word(prefix.back()) || !is_in_word(key.front())) return;
  facts.warnings.push_back("--prefix does not end with /, so the first key is " +
                           quoted_name(prefix + key));
}

// The reader of a pipe does not see whether the writer has failed.
Error uncertain_end() {
  return {Code::invalid_argument,
          "a pipe may end early, so --prune takes only one JSON list or map from it. Use --format "
          "json at both ends, or give a file"};
}

// Reads and checks a whole file, and puts its entries into the spool.
class FileCheck {
 public:
  // The arguments must outlive the check.
  FileCheck(InputFile& file, const ImportOptions& options, browse::Store& store, Spool& spool,
            std::ostream& err)
      : file_{file},
        file_bytes_{file.size()},
        options_{options},
        spool_{spool},
        source_{file,
                [&store](std::size_t bytes) {
                  return fits(store, {"k", std::string(bytes, 0)});
                }},
        progress_{"checking", Unit::bytes, err},
        pipe_progress_{err} {}

  Outcome<SourceFacts> run();

 private:
  Status read();
  Status settle();
  Status take(Entry&& entry);

  InputFile& file_;
  const std::uint64_t file_bytes_;
  const ImportOptions& options_;
  Spool& spool_;
  TextSource source_;
  TransferProgress progress_;
  ProgressLine pipe_progress_;
  const TakeEntry take_entry_ = [this](Entry&& entry) { return take(std::move(entry)); };
  Flattener flattener_{take_entry_, options_.is_directory};
  DocumentCheck documents_;
  Problems problems_;
  SourceFacts facts_;
  LineList nulls_;
  LineList variables_;
  LineList shell_syntax_;
};

Outcome<SourceFacts> FileCheck::run() {
  facts_.largest_file = file_.name();
  const std::string section = first_ini_section(source_.peek());
  Status done = read();
  if (done) done = settle();
  if (spool_.count() == 0 && facts_.skipped == 0 && !flattener_.has_map()) {
    facts_.empty_files.emplace(options_.prefix, file_.name());
  }
  if (!section.empty()) {
    const std::string cause = quoted_name(section) +
                              " begins an INI section, and INI files are not supported. Remove the "
                              "sections, write full names as in db/port=5432, and use --format "
                              "properties";
    // Only .properties can read the header, as a name without a value.
    if (done && problems_.is_empty()) {
      facts_.warnings.push_back(cause);
    } else if (done || done.error().code == Code::invalid_argument) {
      return import_failure(file_.name(), {Code::invalid_argument, cause}, kNothingWritten);
    }
  }
  if (done && problems_.is_empty()) return std::move(facts_);
  std::vector<Failure> failures;
  for (std::string& text : problems_.texts()) {
    failures.push_back(import_failure(file_.name(), {Code::invalid_argument, std::move(text)}, {}));
  }
  if (!done) failures.push_back(import_failure(file_.name(), done.error(), {}));
  Failure failure = failures.front();
  for (std::size_t i = 1; i < failures.size(); ++i)
    failure.after += "Error: " + failures[i].text + '\n';
  failure.after += kNothingWritten;
  return failure;
}

Status FileCheck::read() {
  if (source_.peek().starts_with("```")) {
    return bad_line(1, "remove the lines with ```, which belong to Markdown");
  }
  const auto by_name = format_from_name(file_.name());
  const auto format =
      options_.format ? options_.format : format_from_content(source_.peek(), by_name);
  const bool needs_certain_end = options_.prunes && options_.is_pipe;
  if (needs_certain_end && format != Format::json && !dialect_named_by(format)) {
    return uncertain_end();
  }
  if (format == Format::properties) return read_properties(source_, take_entry_);
  if (format == Format::env) return read_env(source_, take_entry_);
  using Shapes = EntryBuilder::Shapes;
  const auto dialect = dialect_named_by(format);
  EntryBuilder builder{
      format == Format::ndjson || dialect ? Shapes::records : Shapes::records_or_map, dialect,
      take_entry_, problems_};
  Events& events = options_.flattens ? static_cast<Events&>(flattener_) : builder;
  Status done = !format || format == Format::yaml
                    ? read_yaml(source_, events, format ? Certainty::named : Certainty::assumed)
                    : read_json(source_, events);
  const bool is_named_json = (options_.format ? options_.format : by_name) == Format::json;
  if (done && is_named_json && !source_.has_tokens()) {
    return bad_line(1, "the file has no JSON value; did the export fail? For no keys, write []");
  }
  if (done && problems_.is_empty()) done = builder.finish();
  if (done && needs_certain_end && !builder.has_certain_end() && !flattener_.has_certain_end()) {
    return uncertain_end();
  }
  if (done && options_.prunes && builder.is_partial()) {
    return Error{Code::invalid_argument,
                 "the response was truncated by a limit, so --prune would delete the other keys"};
  }
  for (std::string& warning : builder.warnings()) facts_.warnings.push_back(std::move(warning));
  return done;
}

// The checks that need all entries.
Status FileCheck::settle() {
  if (Status merged = documents_.end_document(); !merged) return merged;
  std::function<bool(const Entry&)> is_replaced;
  if (flattener_.has_later_lists()) {
    is_replaced = [this](const Entry& entry) {
      const auto key = std::string_view{entry.key}.substr(options_.prefix.size());
      return flattener_.is_in_replaced_list(key, entry.layer);
    };
  }
  const auto replaced = settle_duplicates(spool_, is_replaced, problems_);
  if (!replaced) return replaced.error();
  const auto warn = [this](const LineList& lines, const char* text) {
    if (!lines.is_empty()) facts_.warnings.push_back(lines.text() + ": " + text);
  };
  warn(nulls_, "a name has null, a comment or no value, so its key gets an empty value");
  warn(*replaced, "a later line sets the same key or list, and replaces this value");
  warn(variables_, "${NAME} is stored as it is, and not expanded; so are $NAME and `command`");
  warn(shell_syntax_,
       "a shell would read this value differently; it is stored as it is. Put it in single quotes");
  facts_.lists = flattener_.outer_lists();
  return {};
}

Status FileCheck::take(Entry&& entry) {
  if (file_bytes_ > 0) {
    progress_.show(source_.bytes_read(), file_bytes_);
  } else if (pipe_progress_.is_due()) {
    pipe_progress_.show("checked " + key_count_text(spool_.count()));
  }
  if (Status merged = documents_.add(entry); !merged) return merged;
  if (entry.key.empty()) return problems_.note(bad_line(entry.line, "the key is empty"));
  if (options_.skips_leased && (entry.had_lease || entry.ttl_seconds > 0)) {
    ++facts_.skipped;
    if (options_.prunes) facts_.skipped_keys.insert(options_.prefix + entry.key);
    return {};
  }
  if (options_.ignores_leases) {
    entry.ttl_seconds = 0;
  } else if (entry.had_lease) {
    return problems_.note(bad_line(
        entry.line, quoted_name(entry.key) +
                        " had a lease, and the file does not have its TTL. Skip such keys "
                        "with --skip-leased, or store them without a lease with --ignore-leases"));
  }
  if (entry.is_null) nulls_.add(entry.line);
  if (entry.has_variable) variables_.add(entry.line);
  if (entry.has_shell_syntax && !entry.has_variable) shell_syntax_.add(entry.line);
  if (spool_.count() == 0) warn_of_joined_words(options_.prefix, entry.key, facts_);
  entry.key.insert(0, options_.prefix);
  Status added = spool_.add(entry);
  if (entry_bytes(entry) > entry_bytes(facts_.largest)) facts_.largest = std::move(entry);
  return added;
}

// Reads the files of a directory into one spool. An entry's layer is the number of its file.
class DirectoryCheck {
 public:
  // The arguments must outlive the check.
  DirectoryCheck(const std::string& directory, const std::vector<SourceFile>& files,
                 const ImportOptions& options, browse::Store& store, Spool& spool)
      : directory_{directory}, files_{files}, options_{options}, store_{store}, spool_{spool} {}

  Outcome<SourceFacts> run(std::ostream& err);

 private:
  [[nodiscard]] std::string path_of(std::size_t number) const {
    return (std::filesystem::path{directory_} / files_[number].name).string();
  }
  Outcome<> read(std::size_t number);
  Outcome<> flatten(InputFile& file, std::size_t number, const std::string& folder);
  Result<std::string> read_value(InputFile& file, std::uint64_t bytes);
  Status take(Entry&& entry, std::size_t number);
  Outcome<> check_duplicates();

  const std::string& directory_;
  const std::vector<SourceFile>& files_;
  const ImportOptions& options_;
  browse::Store& store_;
  Spool& spool_;
  SourceFacts facts_;
};

Outcome<SourceFacts> DirectoryCheck::run(std::ostream& err) {
  TransferProgress progress{"checking", Unit::bytes, err};
  std::uint64_t whole = 0;
  for (const SourceFile& file : files_) whole += file.bytes;
  std::uint64_t bytes = 0;
  for (std::size_t number = 0; number < files_.size(); bytes += files_[number++].bytes) {
    if (whole > 0) progress.show(bytes, whole);
    if (const Outcome<> done = read(number); !done) return done.error();
  }
  if (const Outcome<> unique = check_duplicates(); !unique) return unique.error();
  return std::move(facts_);
}

Outcome<> DirectoryCheck::read(std::size_t number) {
  auto file = InputFile::open(path_of(number));
  if (!file) return Failure{kExitError, file.error().message, kNothingWritten};
  const std::string& name = files_[number].name;
  if (number == 0) warn_of_joined_words(options_.prefix, name, facts_);
  if (options_.flattens) {
    const std::string folder = flattened_folder(name);
    if (!folder.empty()) return flatten(*file, number, folder);
  }
  auto value = read_value(*file, files_[number].bytes);
  const Status taken =
      value ? take({options_.prefix + name, std::move(*value)}, number) : Status{value.error()};
  return taken ? Outcome<>{} : import_failure(file->name(), taken.error(), kNothingWritten);
}

Outcome<> DirectoryCheck::flatten(InputFile& file, std::size_t number, const std::string& folder) {
  ImportOptions options = options_;
  options.prefix += folder;
  Spool entries{spool_.directory()};
  std::ostream no_progress{nullptr};
  auto found = read_source_file(file, options, store_, entries, no_progress);
  if (!found) return found.error();
  for (const std::string& text : found->warnings) {
    facts_.warnings.push_back(file.name() + ", " + text);
  }
  for (const auto& [list, size] : found->lists) facts_.lists[folder + list] = size;
  facts_.skipped += found->skipped;
  facts_.skipped_keys.merge(found->skipped_keys);
  facts_.empty_files.merge(found->empty_files);
  const Status taken =
      entries.for_each([&](Entry&& entry) { return take(std::move(entry), number); });
  return taken ? Outcome<>{} : import_failure(file.name(), taken.error(), kNothingWritten);
}

// A file of gigabytes must not fill the memory, so the server is asked about growing sizes first.
Result<std::string> DirectoryCheck::read_value(InputFile& file, std::uint64_t bytes) {
  for (std::size_t tried = kInputBytesMax; tried < bytes; tried *= 2) {
    const auto is_fit = fits(store_, {"k", std::string(tried, 0)});
    if (!is_fit) return is_fit.error();
    if (*is_fit) continue;
    return Error{Code::invalid_argument,
                 fmt::format("{} bytes are more than the request size limit; raise "
                             "--max-request-bytes",
                             bytes)};
  }
  auto value = file.read_rest(bytes);
  if (!value || value->size() == bytes) return value;
  return Error{Code::aborted, file.name() + " has changed while it was read; try again"};
}

Status DirectoryCheck::take(Entry&& entry, std::size_t number) {
  if (entry_bytes(entry) > entry_bytes(facts_.largest)) {
    facts_.largest = entry;
    facts_.largest_file = path_of(number);
  }
  entry.layer = number;
  entry.line = 0;  // later errors name no file
  return spool_.add(entry);
}

Outcome<> DirectoryCheck::check_duplicates() {
  if (spool_.is_ascending()) return {};
  Entry last;
  Status done = spool_.sort();
  if (done) {
    done = spool_.for_each([&](Entry&& entry) -> Status {
      if (entry.key == last.key) {
        return Error{
            Code::already_exists,
            fmt::format("{} and {} both give the key {}; remove it from one of them",
                        path_of(last.layer), path_of(entry.layer), quoted_name(entry.key))};
      }
      last = std::move(entry);
      return {};
    });
  }
  if (done) return {};
  return Failure{done.error().code == Code::already_exists ? kExitBadInput : kExitError,
                 done.error().message, kNothingWritten};
}

}  // namespace

Failure import_failure(const std::string& file, const Error& error, std::string after) {
  if (error.code != Code::invalid_argument) return {kExitError, error.message, std::move(after)};
  return {kExitBadInput, file + ", " + error.message, std::move(after)};
}

std::string flattened_folder(const std::string& name) {
  const std::string extension = std::filesystem::path{name}.extension().string();
  const auto format = format_from_name(extension);
  if (!format || format == Format::ndjson) return "";
  return name.substr(0, name.size() - extension.size()) + '/';
}

Outcome<SourceFacts> read_source_file(InputFile& file, const ImportOptions& options,
                                      browse::Store& store, Spool& spool, std::ostream& err) {
  return FileCheck{file, options, store, spool, err}.run();
}

Outcome<SourceFacts> read_source_directory(const std::string& directory,
                                           const std::vector<SourceFile>& files,
                                           const ImportOptions& options, browse::Store& store,
                                           Spool& spool, std::ostream& err) {
  return DirectoryCheck{directory, files, options, store, spool}.run(err);
}

}  // namespace quorate::ctl::transfer
