-- Adminer 4.8.1 MySQL 10.11.18-MariaDB-0+deb12u1 dump

SET NAMES utf8;
SET time_zone = '+00:00';
SET foreign_key_checks = 0;
SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO';

USE `shop`;

DROP TABLE IF EXISTS `lamps`;
CREATE TABLE `lamps` (
  `id` int(11) NOT NULL AUTO_INCREMENT,
  `name` text DEFAULT NULL,
  PRIMARY KEY (`id`)
) ENGINE=InnoDB AUTO_INCREMENT=3 DEFAULT CHARSET=latin1 COLLATE=latin1_swedish_ci;

INSERT INTO `lamps` (`id`, `name`) VALUES
(1,	'a'),
(2,	'b\nc');

-- 2026-12-26 11:44:14
